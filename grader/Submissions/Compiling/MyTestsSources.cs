using System.Text;
using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The C# files in a lab's folder <c>my-tests</c>.</summary>
/// <param name="Suite">The suite that they use.</param>
/// <param name="Files">The files, with paths such as <c>raft/my-tests/MyScenarios.cs</c>.</param>
internal sealed record MyTestsSources(SuiteFiles Suite, IReadOnlyList<SourceFile> Files)
{
    // The build adds these to a suite.
    private const string Usings =
        "global using Labs.Checking; global using Labs.Framework; global using Labs.Simulation; global using Labs.Testing;"
        + " global using Labs.Testing.Compatibility;";

    private static readonly Type[] Libraries =
        [typeof(INode), typeof(World), typeof(Operation), typeof(Scenario), typeof(ScenarioAttribute).BaseType!];

    /// <summary>Reads the suite, and returns the compiler's job.</summary>
    public CompileJob ToJob() => new(
        CompileKind.MyTests,
        [new LabSources(MyTests.Folder, MyTests.NameBeside(Path.GetFileNameWithoutExtension(Suite.Assembly)), Files)],
        [.. Suite.Contracts.Prepend(Suite.Assembly).Select(File.ReadAllBytes)]);

    /// <summary>Compiles the files of such a job, and looks for code that would leave the simulation.</summary>
    /// <exception cref="InputException">They don't compile.</exception>
    public static CheckedSubmission Check(CompileJob job)
    {
        var sources = job.Labs.Single();
        string[] framework = [.. Libraries.Select(type => type.Assembly.Location)];
        var compiled = SubmissionCompiler.Compile(
            sources.Assembly,
            [new SourceFile("implicit usings of tests", Encoding.UTF8.GetBytes(Usings)), .. sources.Files],
            framework,
            job.Libraries,
            MyTests.Folder);
        // As in a suite, only the banned APIs count. The other rules keep servers from sharing state.
        var found = SourceRules.Check(compiled.Compilation, BanList.Read(isForScenarios: true), CancellationToken.None);
        var banned = Causes.Of([.. found.Where(one => one.Rule == BanList.Rule).OrderBy(one => one.Location)]);
        var woven = Subject.Weave([compiled.Image], framework, job.Libraries);
        return new CheckedSubmission(sources.Files.Count, "", Subject.AddUnoptimized(woven, framework, job.Libraries), banned)
        {
            Warnings = compiled.Warnings,
        };
    }
}
