using System.Text.Json.Nodes;
using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Tests;

/// <summary>Checks that the real build of a handout compiles a student's code as a grade does.</summary>
[Category("Thorough")]
public sealed class SameBuildTests
{
    private const string Lab = "kv-server";
    private const string Sources = $"handout/labs/{Lab}/src";
    private const string Project = $"{Sources}/Labs.KvServer.csproj";

    // A wildcard sorts these in another order than a grade, and MSBuild gives some of their characters a meaning.
    private static readonly string[] Names =
    [
        "Clerk.Timing.cs", "Clerk_Log.cs", "ClerkLog.cs", "Clerka.cs", "Clerk/Log.cs", "_Clerk.cs", "Zed.cs", "lower.cs", "Über.cs",
        "ähm.cs", "课.cs", "Ada's notes (1).cs", "a;b.cs", "100%.cs", "$(x) @y.cs", "Sub/bin/Kept.cs",
    ];

    private ScratchFolder _folder = null!;
    private string _project = null!;

    [OneTimeSetUp]
    public void HandOut()
    {
        _folder = new ScratchFolder();
        var outcome = LabsProcess.RunWith([("LABS_ROOT", BuiltLab.RootFolder)], _folder.Path, "handout", "handout", "--labs", Lab);
        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        _project = _folder.Read(Project);
        foreach (string name in Names) _folder.Write($"{Sources}/{name}", "");
    }

    [OneTimeTearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void The_compiler_gets_the_files_and_the_options_of_a_grade()
    {
        string problems = Build(edits: "", code: """
            /// <summary>This is no <see cref="Task.Delay(int)"/>.</summary>
            class Pause { public int Length => 1; }
            """);

        Assert.That(problems, Is.Empty);
        AssertSameCompilation();
    }

    [Test]
    public void A_build_undoes_edits_of_the_project_file_and_names_them()
    {
        _folder.Write("handout/labs/Ada's.cs", "");

        string problems = Build(code: "class Edited;", edits: $"""
            <PropertyGroup><LangVersion>preview</LangVersion><AllowUnsafeBlocks>true</AllowUnsafeBlocks></PropertyGroup>
            <ItemGroup>
              <Using Include="System.Text" /><Compile Remove="Zed.cs" /><Compile Include="../../Ada's.cs" />
              <Reference Include="{System.Security.SecurityElement.Escape(typeof(Assert).Assembly.Location)}" />
            </ItemGroup>
            """);

        AssertWarns(problems, "LangVersion preview", "AllowUnsafeBlocks", "Using System.Text", "Zed.cs", "Ada's.cs", "nunit.framework");
        AssertSameCompilation();
    }

    [Test]
    public void A_build_undoes_edits_of_the_options_and_warns_of_a_field_that_is_read_too_early()
    {
        string problems = Build(code: "class T { public static readonly int A = B, B = 1; }", edits: """
            <PropertyGroup>
              <OutputType>Exe</OutputType>
              <DefineConstants>RETRY;NET5_0</DefineConstants><CheckForOverflowUnderflow>true</CheckForOverflowUnderflow>
            </PropertyGroup>
            <ItemGroup><Using Remove="System.Net.Http" /></ItemGroup>
            """);

        AssertWarns(problems, "OutputType Exe", "RETRY", "NET5_0", "CheckForOverflowUnderflow", "implicit usings", "LABS016");
        AssertSameCompilation();
    }

    [Test]
    public void A_build_keeps_the_implicit_usings_that_a_project_file_switches_off()
    {
        string problems = Build(code: "class Switched;", edits: "<PropertyGroup><ImplicitUsings>disable</ImplicitUsings></PropertyGroup>");

        AssertWarns(problems, "implicit usings");
        AssertSameCompilation();
    }

    // Visual Studio sets the first property for its test explorer.
    [Test]
    public void The_rules_for_code_apply_whoever_starts_the_build()
    {
        string problems = Build(
            "<PropertyGroup><WarningsAsErrors>nullable</WarningsAsErrors></PropertyGroup>",
            "static class Banned { public static long Ticks = DateTime.Now.Ticks; }",
            "-p:IsImplicitlyTriggeredBuild=true",
            "-p:RunAnalyzers=false");

        Assert.That(problems, Does.Contain("error LABS002").And.Contain("error RS0030"));
    }

    private static void AssertWarns(string problems, params string[] texts)
    {
        Assert.That(problems, Does.Not.Contain(": error "));
        foreach (string text in texts) Assert.That(problems, Does.Contain(text));
    }

    // Returns the build's warnings and errors. A student's src needs only the handout's own packages.
    private string Build(string edits, string code, params string[] options)
    {
        _folder.Write(Project, _project.Replace("</Project>", $"{edits}</Project>", StringComparison.Ordinal));
        _folder.Write($"{Sources}/Code.cs", code);
        string[] arguments =
        [
            "build", "-t:Build", "-m:1", "--source", PathOf("handout/course/packages"), $"-flp:LogFile={PathOf("log")};Verbosity=quiet",
            "-p:ProvideCommandLineArgs=true", "-getItem:CscCommandLineArgs", $"-getResultOutputFile:{PathOf("command.json")}", .. options,
        ];
        return Dotnet.Run(PathOf(Sources), arguments) ?? _folder.Read("log");
    }

    private void AssertSameCompilation()
    {
        var items = JsonNode.Parse(_folder.Read("command.json"))!["Items"]!["CscCommandLineArgs"]!.AsArray();
        var built = CSharpCommandLineParser.Default.Parse(items.Select(item => $"{item!["Identity"]}"), PathOf(Sources), null);
        var paths = built.SourceFiles.Select(file => Path.GetRelativePath(PathOf("handout/labs"), file.Path).Replace('\\', '/'));
        var trees = built.SourceFiles.Select(file => CSharpSyntaxTree.ParseText(File.ReadAllText(file.Path)));
        var catalog = new LabCatalog(PathOf("handout"));
        var graded = RoslynCompiler.Parse("Any", new SubmissionChoice(catalog, null, []).Read(catalog.LabOf(Lab)).Files, [], null);
        var parsing = (CSharpParseOptions)graded.SyntaxTrees[0].Options;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(
            paths.Where(path => !path.StartsWith($"{Lab}/src/obj/", StringComparison.Ordinal)),
            Is.EqualTo(graded.SyntaxTrees.Skip(1).Select(tree => tree.FilePath)));
        Assert.That(built.ParseOptions.PreprocessorSymbolNames, Is.EquivalentTo(parsing.PreprocessorSymbolNames));
        Assert.That(built.ParseOptions.LanguageVersion, Is.EqualTo(parsing.LanguageVersion));
        Assert.That(Essentials(built.CompilationOptions), Is.EqualTo(Essentials(graded.Options)));
        Assert.That(GlobalUsings(trees), Is.Not.Empty.And.EquivalentTo(GlobalUsings(graded.SyntaxTrees)));
        Assert.That(
            built.MetadataReferences.Select(one => one.Reference).Where(IsBesideDotnet).Select(Path.GetFileName),
            Is.EquivalentTo(["Labs.Framework.dll", "Labs.KvServer.Api.dll"]));
    }

    private static bool IsBesideDotnet(string path) => !path.Contains("Microsoft.NETCore.App.Ref", StringComparison.OrdinalIgnoreCase);

    private static object Essentials(CSharpCompilationOptions options) =>
        new { options.CheckOverflow, options.AllowUnsafe, options.NullableContextOptions, options.OutputKind, options.Platform };

    private static IEnumerable<string> GlobalUsings(IEnumerable<SyntaxTree> files) =>
        from directive in files.SelectMany(file => file.GetCompilationUnitRoot().Usings)
        where directive.GlobalKeyword.IsKind(SyntaxKind.GlobalKeyword)
        select directive.ToString().Replace("global::", "", StringComparison.Ordinal);

    private string PathOf(string name) => Path.Combine(_folder.Path, name);
}
