using Labs.Analyzers;
using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Tests;

/// <summary>Checks that a solution with its own class <c>LabCodec</c> compiles, in a grade and in a build.</summary>
public sealed class OwnCodecTests
{
    private const string Declared = """
        namespace Mine.Tools;
        class LabCodec { public static int Own() => 1; }
        static class Outer { public static class LabCodec { public static int Nested() => 1; } }
        """;

    private const string Both = "using Labs.Framework; using Mine.Tools; ";
    private const string CallsOwn = "class A { int N => LabCodec.Own(); }";
    private const string CallsOurs = "using Labs.Framework; class B { byte[] N => LabCodec.Encode(1); }";

    [TestCase(Both + CallsOwn, "")]
    [TestCase(Both + "class A { LabCodec? _codec = new LabCodec(); string N => $\"{LabCodec.Own()} {nameof(LabCodec)}\"; }", "")]
    [TestCase(Both + "class A { byte[] N => Labs.Framework.LabCodec.Encode(LabCodec.Own()); }", "")]
    [TestCase(CallsOwn, "global using Labs.Framework; global using Mine.Tools;")]
    [TestCase("using Labs.Framework; using static Mine.Tools.Outer; class A { int N => LabCodec.Nested(); }", "")]
    public void The_students_type_wins(string file, string other)
    {
        Assert.That(Checked.Violations(Files(file, other)), Is.Empty);
        Assert.That(BuildErrors(file, other), Is.Empty);
    }

    [TestCase("")]
    [TestCase("using Mine.Tools; " + CallsOwn)]
    [TestCase(Both + "using LabCodec = Mine.Tools.LabCodec; " + CallsOwn)]
    public void A_name_that_is_not_ambiguous_keeps_its_meaning(string file)
    {
        Assert.That(Checked.Violations(Files(file, CallsOurs)), Is.Empty);
        Assert.That(BuildErrors(file, CallsOurs), Is.Empty);
    }

    [TestCase("namespace Mine; " + Both, "")]
    [TestCase(Both, CallsOurs)]
    [TestCase(Both, "using LabCodec = Mine.Tools.LabCodec;")]
    public void If_no_alias_fits_all_files_a_grade_still_compiles_and_a_build_gives_the_cure(string head, string other)
    {
        const string Cure = "using LabCodec = Mine.Tools.LabCodec;";

        Assert.That(Checked.Violations(Files(head + CallsOwn, other)), Is.Empty);
        Assert.That(BuildErrors(head + CallsOwn, other).First(), Does.StartWith("A.cs").And.Contain(Cure));
        Assert.That(BuildErrors(head + Cure + CallsOwn, other), Is.Empty);
    }

    private static (string Path, string Text)[] Files(string file, string other) => [("A.cs", file), ("B.cs", other), ("C.cs", Declared)];

    private static IEnumerable<string> BuildErrors(string file, string other)
    {
        var empty = RoslynCompiler.Parse("Labs.Theirs", [], [typeof(Framework.INode).Assembly.Location], null);
        var options = (CSharpParseOptions)empty.SyntaxTrees[0].Options;
        var trees = Files(file, other).Select(one => CSharpSyntaxTree.ParseText(one.Text, options, one.Path)).ToList();
        CSharpGeneratorDriver.Create([new OwnCodecGenerator().AsSourceGenerator()], parseOptions: options)
            .RunGeneratorsAndUpdateCompilation(empty.AddSyntaxTrees(trees), out var built, out var reported);
        return reported.Concat(built.GetDiagnostics().Where(one => one.Severity == DiagnosticSeverity.Error)).Select(one => $"{one}");
    }
}
