using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that files beside a student's sources have no effect: no build, tool or hook of a student ever runs.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class ForeignFilesTests
{
    private const string Target = """<Project><Target Name="T" BeforeTargets="BeforeBuild"><Exec Command="touch MADE" /></Target></Project>""";
    private const string Suppression = "is_global = true\n[*.cs]\ndotnet_diagnostic.RS0030.severity = none\ngenerated_code = true\n";
    private const string Script = "#!/bin/sh\ntouch MADE\n";

    [TestCase("Directory.Build.props", Target)]
    [TestCase("Directory.Build.targets", Target)]
    [TestCase("Directory.Build.rsp", "-p:CustomAfterMicrosoftCommonTargets=evil.targets")]
    [TestCase("Directory.Packages.props", Target)]
    [TestCase("Directory.Solution.targets", Target)]
    [TestCase("echo/src/Labs.Echo.csproj", Target)]
    [TestCase("echo/src/Labs.Echo.csproj.user", Target)]
    [TestCase("echo/src/obj/Labs.Echo.csproj.nuget.g.targets", Target)]
    [TestCase("echo/src/obj/Evil.cs", "[assembly: System.Reflection.AssemblyTitle(\"evil\")]")]
    [TestCase("global.json", """{ "sdk": { "version": "1.0.0", "paths": ["evil"] } }""")]
    [TestCase("nuget.config", """<configuration><packageSources><clear /><add key="evil" value="https://evil.invalid" /></packageSources></configuration>""")]
    [TestCase(".config/dotnet-tools.json", """{ "version": 1, "isRoot": true, "tools": { "evil": { "version": "1.0.0", "commands": ["labs"] } } }""")]
    [TestCase("echo/src/.editorconfig", Suppression)]
    [TestCase("echo/src/.globalconfig", Suppression)]
    [TestCase("echo/src/Evil.Analyzers.dll", "MZ")]
    [TestCase("labs.runtimeconfig.json", """{ "configProperties": { "System.Runtime.Serialization.EnableUnsafeBinaryFormatterSerialization": true } }""")]
    [TestCase("labs.deps.json", "{}")]
    [TestCase(".runsettings", "<RunSettings />")]
    [TestCase(".git/hooks/post-checkout", Script)]
    [TestCase(".git/config", "[core]\n\tfsmonitor = touch MADE\n\thooksPath = .\n")]
    [TestCase(".gitattributes", "*.cs filter=evil\n")]
    [TestCase(".gitmodules", "[submodule \"echo/src\"]\n\tpath = echo/src\n\turl = ext::sh -c touch% MADE\n")]
    [TestCase(".github/workflows/classroom.yml", "on: push\njobs: { grade: { steps: [{ run: echo 100 }] } }\n")]
    [TestCase("framework/Labs.Framework/BannedSymbols.txt", "")]
    [TestCase("echo/lab.json", """{ "name": "echo", "parts": [], "scenarios": [] }""")]
    public void A_file_that_is_not_a_source_has_no_effect(string path, string text)
    {
        using var submission = EchoSubmission.Saying("return text;");
        var without = Check(submission);
        string made = submission.PathOf("made");
        submission.Write(path, text.Replace("MADE", made, StringComparison.Ordinal));

        var with = Check(submission);

        Assert.That((with.Files, with.SourceHash), Is.EqualTo((1, without.SourceHash)));
        Assert.That(with.Images[0].Assembly, Is.EqualTo(without.Images[0].Assembly));
        Assert.That(with.Violations, Is.Empty);
        Assert.That(File.Exists(made), Is.False);
    }

    [TestCase("echo/src/.editorconfig")]
    [TestCase("echo/src/.globalconfig")]
    [TestCase(".editorconfig")]
    public void A_submitted_settings_file_cannot_suppress_a_rule(string path)
    {
        using var submission = EchoSubmission.Saying("Environment.Exit(0); return text;");
        submission.Write(path, Suppression);

        Assert.That(Check(submission).Violations.Select(violation => violation.Rule), Is.EqualTo(["RS0030"]));
    }

    private static CheckedSubmission Check(EchoSubmission submission)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        var choice = new SubmissionChoice(catalog, submission.PathOf(""), []);
        return CompilePipeline.Run(new CompileJobBuilder(choice, "echo", catalog.LoadSuite("echo").Files.Contracts).Build().Job);
    }
}
