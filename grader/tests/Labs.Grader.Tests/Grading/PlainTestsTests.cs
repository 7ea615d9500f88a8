using System.Text;
using Labs.Analyzers;
using Labs.Framework;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using NUnit.Framework.Legacy;

namespace Labs.Grader.Tests;

/// <summary>Checks the names and the bans in a folder <c>my-tests</c> with plain tests, both in a build and in the grader.</summary>
public sealed class PlainTestsTests
{
    private const string Head = "using Labs.KeeperLab.Tests; using NUnit.Framework; namespace Labs.KeeperLab.MyTests;\n";
    private const string Draw = "new Random(1).Next()";
    private const string AnyTest = "public class Any { [Test] public void It_passes() => Assert.Pass(); }";
    private const string TestOfOwn =
        "public class Units { [Test] public void It_is_mine() => Assert.That(new KeeperCluster(1).Size, Is.EqualTo(1)); }";

    // The student's types have names of the suite, of the framework, and of .NET.
    private const string OwnClasses = """
        namespace Labs.KeeperLab;
        public sealed record KeeperCluster(int Size);
        internal static class Expect { public const int Own = 1; }
        internal sealed class Queue<T>;
        internal sealed class Journal { public int Last => 1; }
        internal static class Times { public static int Seconds(this int count) => count; }
        """;

    private static readonly Lazy<CSharpCompilation> Empty = new(CreateEmpty);

    private KeeperCourse _course = null!;

    private static IEnumerable<TestCaseData> Accepted =>
    [
        Case("scenarios alone", Mine("Expect.Safety(new Queue<int>().Count == 0, $\"{nameof(Expect)}\");")),
        Case("a test of another file", Mine("await c.PassAsync(1\n.Seconds());"), TestOfOwn),
        Case("both in one file", Mine("") + TestOfOwn),
        Case("both in one class", Mine("", """
            private KeeperCluster _own = null!;
            [SetUp] public void Make() => _own = new KeeperCluster(Size());
            [Category("mine"), TestCase(1)] public void It_has(int size) => Assert.That(_own.Size, Is.AtLeast(size));
            private static int Size() => new Random(1).Next();
            """)),
        Case(
            "a helper class with a method for each",
            Mine("Steps.Check(c);"),
            "public class Units { [Test] public void It_prints() => Steps.Print(); }",
            """
            internal static class Steps
            {
                public static void Check(KeeperCluster c) => Expect.Safety(c.Servers.Count == 1, "more");
                public static void Print() => TestContext.Out.WriteLine(Expect.Own);
            }
            """),
        Case(
            "a member of an interface that no scenario calls",
            Mine("new Step().Begin();"),
            "internal interface IStep { void End(); } internal class Step : IStep { public void Begin() { } void IStep.End() { } }",
            AnyTest),
        Case("a helper that nothing uses", Mine("", "int Count(KeeperCluster c) => c.Servers.Count;"), TestOfOwn),
        Case(
            "a source of cases",
            Mine(""),
            """
            public class Units
            {
                static readonly KeeperCluster[] All = [new(new Random(1).Next())];
                [TestCaseSource(nameof(All))] public void It_is(KeeperCluster own) => Assert.AreEqual(own.Size, own.Size);
            }
            """),
        Case("a classic assertion in a scenario", Mine("Assert.AreEqual(1, 1);")),
        Case("a scenario that uses a class of the student", Mine("Expect.Safety(new Journal().Last == 1, \"no\");"), AnyTest),
    ];

    private static IEnumerable<TestCaseData> Banned =>
    [
        Case("the scenario", Mine($"_ = {Draw};")),
        Case("a helper that a test calls, too", Mine("Pick();", $"int Pick() => {Draw}; [Test] public void It_picks() => Pick();")),
        Case("a test that it calls", Mine("new Units().It_picks();"), $"public class Units {{ [Test] public void It_picks() => {Draw}; }}"),
        Case(
            "a helper's helper",
            Mine("Func<int> pick = A.Pick;"),
            $"class A {{ public static int Pick() => B.N; }} class B {{ public static int N => {Draw}; }}"),
        Case(
            "another part of its class",
            Mine(""),
            $"public partial class Mine {{ readonly int _n = {Draw}; [Test] public void It_is() {{ }} }}"),
        Case(
            "a partial method",
            Mine("Pick();", "partial void Pick();"),
            $"public partial class Mine {{ partial void Pick() => {Draw}; }}"),
        Case("a base class", Mine(""), $"public partial class Mine : Base; public class Base {{ public Base() => {Draw}; }}"),
        Case("an override", Mine("_ = $\"{new A()}\";"), $"class A {{ public override string ToString() => $\"{{{Draw}}}\"; }}"),
        Case(
            "an interface",
            Mine("IComparable a = new A();"),
            $"class A : IComparable {{ public int CompareTo(object? other) => {Draw}; }}"),
        Case(
            "a pattern",
            Mine("var (a, b) = 1;"),
            $"static class A {{ public static void Deconstruct(this int n, out int a, out int b) => a = b = {Draw}; }}"),
        Case(
            "a class of the student",
            Mine("new Journal().Last.Pick();"),
            $"static class A {{ public static int Pick(this int n) => {Draw}; }}"),
    ];

    [SetUp]
    public void MakeCourse()
    {
        _course = new KeeperCourse();
        _course.Write("labs/keeper/src/Own.cs", OwnClasses);
    }

    [TearDown]
    public void RemoveCourse() => _course.Dispose();

    [TestCaseSource(nameof(Accepted))]
    public void Scenarios_and_plain_tests_compile_side_by_side(string[] files)
    {
        var graded = Grade(files);

        Assert.That(Build(files), Is.Empty);
        Assert.That(graded.Error, Is.Empty);
        Assert.That(graded.Output, Does.Contain("1 of your 1 test passed"));
    }

    [TestCaseSource(nameof(Banned))]
    public void The_bans_apply_to_all_that_a_scenario_uses(string[] files)
    {
        string[] withTest = [.. files, AnyTest];

        Assert.That(Build(withTest).Select(error => error.Id), Is.EqualTo([BanList.Rule]));
        Assert.That(Grade(withTest).Error, Does.Contain("RS0030: 'Random.Random(int)'"));
    }

    [Test]
    public void A_name_with_both_meanings_gets_an_error_with_both_types()
    {
        string[] files = [Mine("_ = new KeeperCluster(1).Size;"), AnyTest];

        string[] errors = [string.Join('\n', Build(files)), Grade(files).Error];

        Assert.That(errors, Is.All.Contain("Labs.KeeperLab.Tests.KeeperCluster in a scenario"));
        Assert.That(errors, Is.All.Contain("your Labs.KeeperLab.KeeperCluster"));
        Assert.That(errors, Is.All.Contain("write the full name"));
    }

    [TestCase("_ = nameof(Expect);", 1)]
    [TestCase("_ = nameof(Labs.Testing.Expect);", 0)]
    public void In_a_file_for_another_generator_a_hidden_name_gets_an_error(string statement, int count)
    {
        string file = Mine(statement).Replace("(KeeperCluster c)", "(Tests.KeeperCluster c)", StringComparison.Ordinal);

        var errors = Generate([], asWritten: [file]).Errors;

        Assert.That(errors, Has.Count.EqualTo(count));
        Assert.That(errors.Select(error => $"{error}"), Is.All.Contain("your Labs.KeeperLab.Expect, not Labs.Testing.Expect"));
    }

    [TestCase("[JsonSerializable(typeof(List<Row>))] class Wire;", "Row")]
    [TestCase("[JsonSerializable(typeof(Table))] class Wire; record Table(Row[] Rows, Table Next);", "Row")]
    [TestCase("class Words { [GeneratedRegex(Row.Pattern)] void Word() { } }", "Row")]
    [TestCase("[JsonSerializable(typeof(Table))] class Wire; record Table(int N) { [JsonIgnore] public Row? Last => null; }", null)]
    [TestCase("class Words { Row? _row; [GeneratedRegex(\"a+\")] void Word() { } }", null)]
    public void Another_generator_gets_an_error_if_it_needs_a_second_file(string file, string? name)
    {
        const string Usings = "using System.Text.Json.Serialization; using System.Text.RegularExpressions;\n";

        var errors = Generate(["record Row(int N) { public const string Pattern = \"a+\"; }"], asWritten: [Usings + file]).Errors;

        Assert.That(errors, Has.Count.EqualTo(name is null ? 0 : 1));
        Assert.That(errors.Select(error => $"{error}"), Is.All.Contain($"can't see '{name}' from another file"));
    }

    [Test]
    public void An_editor_is_told_which_names_it_misreads()
    {
        var asWritten = Empty.Value.AddSyntaxTrees(Parse(Head + Mine("") + TestOfOwn, "0.cs"));

        var notes = asWritten.WithAnalyzers([new ShadowedNameAnalyzer()]).GetAnalyzerDiagnosticsAsync().GetAwaiter().GetResult();

        Assert.That(notes.Select(note => note.ToString()), Has.One.Items.And.All.Contain("means Labs.KeeperLab.Tests.KeeperCluster"));
    }

    [Test]
    public void A_plain_test_can_use_a_package_that_the_grader_lacks()
    {
        _course.Write("labs/keeper/my-tests/Usings.cs", "global using Shouldly; global using static Labs.KeeperLab.MyTests.Units;");

        var graded = Grade([Mine(""), "public class Units { [Test] public void It_is() => 1.ShouldBe(1); }"]);

        Assert.That(graded.Output, Does.Contain("1 of your 1 test passed").And.Contain("a [Test] runs only under"), graded.Error);
    }

    [TestCase("[Scenario(", "[Scenaro(", "Scenaro")]
    [TestCase("public partial class Mine {", "public partial class Mine { [Test] public void Open() {", "does not compile")]
    public void A_scenario_with_a_slip_is_not_taken_for_a_plain_test(string right, string wrong, string error) =>
        Assert.That(Grade([Mine("").Replace(right, wrong, StringComparison.Ordinal), AnyTest]).Error, Does.Contain(error));

    private static TestCaseData Case(string name, params string[] files) => new TestCaseData((object)files).SetArgDisplayNames(name);

    private static string Mine(string statements, string members = "") => $$"""
        public partial class Mine {
        [Scenario(Part = "A", Servers = 1, Trials = 1)] public async Task It_writes(KeeperCluster c)
        { {{statements}} await c.Servers[0].WriteAsync("a"); }
        {{members}} }
        """;

    private static SyntaxTree Parse(string text, string path) => CSharpSyntaxTree.ParseText(text, new(LanguageVersion.CSharp14), path);

    // Only the grader refers to this assembly.
    private static DiagnosticAnalyzer BanAnalyzer()
    {
        const string Library = "Microsoft.CodeAnalysis.CSharp.BannedApiAnalyzers";
        return (DiagnosticAnalyzer)Activator.CreateInstance(Library, $"{Library}.CSharpSymbolIsBannedAnalyzer")!.Unwrap()!;
    }

    private LabsProcess.Outcome Grade(string[] files)
    {
        for (int i = 0; i < files.Length; i++)
            _course.Write($"labs/keeper/my-tests/{i}.cs", Head + files[i]);
        return _course.Grade("--mine");
    }

    // Runs the generator and the analyzers, as a build does, and returns the errors.
    private static List<Diagnostic> Build(string[] files)
    {
        var (compilation, conflicts) = Generate(files, asWritten: []);
        var found = compilation
            .WithAnalyzers(
                [BanAnalyzer(), new PlainTestSuppressor(), new LineDirectiveAnalyzer(), new MutableStaticAnalyzer()],
                new AnalyzerOptions([BanList.Read(isForScenarios: true)]))
            .GetAllDiagnosticsAsync().GetAwaiter().GetResult();
        var errors = found.Where(one => one.Severity == DiagnosticSeverity.Error || one.Id == BanList.Rule);
        return [.. conflicts, .. errors.Where(one => !one.IsSuppressed)];
    }

    // A build compiles a file as it is written if another generator must see it.
    private static (Compilation Compilation, List<Diagnostic> Errors) Generate(string[] files, string[] asWritten)
    {
        var project = Empty.Value.AddSyntaxTrees(asWritten.Select((text, i) => Parse(Head + text, $"{i}.cs")).ToList());
        var texts = asWritten.Concat(files).Select((text, i) => new SourceOfTest($"{i}.cs", Head + text));
        var options = (CSharpParseOptions)project.SyntaxTrees[0].Options;
        CSharpGeneratorDriver.Create([new MyTestsGenerator().AsSourceGenerator()], texts, options)
            .RunGeneratorsAndUpdateCompilation(project, out var compilation, out var errors);
        return (compilation, [.. errors]);
    }

    // The project my-tests without its files.
    private static CSharpCompilation CreateEmpty()
    {
        var suite = new LabCatalog(LabsProcess.Root).LoadSuite("keeper");
        string own = suite.Suite.Lab.Assembly;
        var friend = SourceFile.OfText("Friend.cs", $"[assembly: System.Runtime.CompilerServices.InternalsVisibleTo(\"{own}.MyTests\")]");
        var classes = RoslynCompiler.Compile(own, [friend, SourceFile.OfText("Own.cs", OwnClasses)], [typeof(INode).Assembly.Location]);
        Type[] libraries = [typeof(INode), typeof(World), typeof(Scenario), typeof(Assert), typeof(ClassicAssert)];
        return RoslynCompiler.Parse(
            $"{own}.MyTests",
            [SourceFile.OfText("Usings.cs", "global using Labs.Framework; global using Labs.Simulation; global using Labs.Testing;")],
            [.. libraries.Select(type => type.Assembly.Location), suite.Files.Assembly, .. suite.Files.Contracts],
            [classes.Assembly]);
    }

    private sealed class SourceOfTest(string path, string text) : AdditionalText
    {
        public override string Path => path;

        public override SourceText GetText(CancellationToken cancellationToken = default) => SourceText.From(text, Encoding.UTF8);
    }
}
