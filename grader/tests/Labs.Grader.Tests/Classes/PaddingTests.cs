using Labs.Grader.Classes;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Tests;

/// <summary>Checks that <c>labs copies</c> ignores the statements that can't change what a program does, and no others.</summary>
public sealed class PaddingTests
{
    // The functions that a case may call, which are in another file.
    private const string OtherFile = """
        static class Tracer
        {
            public static void Note(INode node, string text) => node.Log(text);
            public static void Say(this INode node, int step) { var text = $"step {step}"; if (node.IsLogging) Note(node, text); }
            public static void Nothing() { }
            public static void Add(string text) => Console.WriteLine(text);
            public static int Twice(int x) { x.ToString(); int sum = x; sum += x; return sum; }
            public static void Tally(string text) { Count++; Console.WriteLine(text); }
            public static void Indirect() => Tally("");
            public static void Require(bool holds) { if (!holds) throw Error; }
        }
        class Journal { public Journal(INode node) { node.Start(Run); } public void Log(Entry entry) => _entries.Add(entry); }
        class Printer { public void Print(int step) => _node.Log($"{step}"); }
        partial class C { INode? _node; Printer _printer; void Save() => _node.Persister.Save(_state); }
        record Entry(int Term);
        """;

    [TestCase("""_node.Log("here"); this._node?.Log($"{a.B} of {c[1]:x}"); node.Log("a" + b);""")]
    [TestCase("""node.Log($"{string.Join(",", a.Select(x => x.ToString()))} {nameof(a)} {Math.Max(a, b)} {Tracer.Twice(a)}");""")]
    [TestCase("""Console.WriteLine(a); System.Console.Write($"{a}"); WriteLine();""")]
    [TestCase("""Tracer.Note(node, "a"); node.Say(1); Nothing(); Add("a"); _printer.Print(1); var own = new Printer(); own.Print(2);""")]
    [TestCase("""Tell(1); void Tell(int x) => node.Log($"{x}"); Again(); void Again() { Again(); Tell(2); }""")]
    [TestCase("""Action<string> tell = text => node.Log($"{text}"); tell("a");""")]
    [TestCase("""if (node.IsLogging) node.Log("a"); if (a > 1) { node.Log("b"); } else if (c) node.Log("c"); else { }""")]
    [TestCase("""foreach (var x in a) node.Log($"{x}"); for (int i = 0; i < 3; i++) { node.Log($"{i}"); }""")]
    [TestCase("""try { node.Log("a"); } finally { } { node.Log("b"); } ;""")]
    [TestCase("""int spare = 8; const string Text = "a"; var sum = a + b, other = a.spare; long later;""")]
    [TestCase("var list = new List<int>(3) { 1 }; var entry = new Entry(1) with { Term = 2 }; var now = node.Clock.GetTimestamp();")]
    [TestCase("int n; n = 1; n++; --n; n += a; n = n * 2; if (n > 3) n = 0;")]
    [TestCase("""int one = 1; int two = one + 1; var text = $"{two++}"; node.Log($"{text}");""")]
    [TestCase("_ = 1; _ = a.B; int n = 1; _ = n; _ = Tracer.Twice(n);")]
    public void Padding_leaves_no_trace_wherever_it_stands(string padding)
    {
        string[] places =
        [
            "@ F();", "if (a) { @ if (b) F(); }", "if (a) { return true; } @ return false;", "if (a) { if (b) F(); } else { @ }",
            "F(x => { @ return G(x); });", "switch (a) { case 1: @ break; case 2: F(); break; }", "int spare1 = F(); @ G(a.spare, spare1);",
            "if (a != null) { @ a.F(); }", "if (c) { x = true; @ } else { @ x = false; }",
        ];

        Assert.That(
            places.Select(place => Remains(place.Replace("@", padding))),
            Is.EqualTo(places.Select(place => AsWritten(place.Replace("else { @ }", "").Replace("@", "")))));
    }

    [TestCase("bool unused = F();", "F();")]
    [TestCase("int unused = 1 + F(a) * await G();", "F(a); await G();")]
    [TestCase("int unused; unused = a = 2; unused += b++;", "a = 2; b++;")]
    [TestCase("""Console.WriteLine($"{a.Dequeue()} and {b?.Next()}");""", "a.Dequeue(); b?.Next();")]
    [TestCase("""int n = 1; Tracer.Note(node, "a" + n++); F(n);""", "int n = 1; n++; F(n);")]
    [TestCase("""int n = 1; if (!F(n)) node.Log("a"); else node.Log("b");""", "int n = 1; F(n);")]
    [TestCase("""if (a) Console.WriteLine(F() + G()); else H();""", "if (a) { F(); G(); } else H();")]
    [TestCase("""if (a) node.Log("a"); else G(); while (F()) node.Log("b");""", "if (a) { } else G(); while (F()) { }")]
    [TestCase("var unused = new Journal(node); Journal other = new(node);", "new Journal(node); new(node);")]
    [TestCase("{ int n = 1; n++; } n = 2;", "n = 2;")]
    public void What_could_matter_in_padding_is_kept(string padded, string plain) =>
        Assert.That(Remains(padded), Is.EqualTo(AsWritten(plain)));

    [TestCase("""Tally("a"); Indirect(); Require(a); journal.Log(entry); list.Add("a"); a?.Clear(); handlers[0](); Save();""")]
    [TestCase("int a = 1; int b = a + 1; b++; F(b);")]
    [TestCase("int n = 0; while (F()) { G(n); n++; }")]
    [TestCase("int i; for (i = 0; a[i] > 0; i++) { } return i;")]
    [TestCase("int n = 1; Step(); return n; void Step() => n++;")]
    [TestCase("int n = 1; node.Start(() => F(n));")]
    [TestCase("var list = a; list[0] = 1; var entry = b; entry.Term++;")]
    [TestCase("ref int first = ref a[0]; first = 1; using var held = b;")]
    [TestCase("a.Select(Indirect); a.Select(x => F(x));")]
    [TestCase("if (a) return; foreach (var x in b) if (x) break; if (c) throw e;")]
    public void Other_statements_stay(string statements) => Assert.That(Remains(statements), Is.EqualTo(AsWritten(statements)));

    [Test]
    public void Padding_does_not_separate_the_assignments_of_a_constructor()
    {
        var padded = Parse("""class C { C(INode node) { node.Log("a"); _a = F(); int spare = 1; _b = G(); H(); } }""");
        var plain = Parse("class C { C(INode node) { _a = F(); _b = G(); H(); } }");

        Assert.That(Tokens(padded, PaddingFinder.Find([padded])), Is.EqualTo(Tokens(plain, PaddingFinder.Find([]))));
    }

    [Test]
    public void A_method_that_only_logs_has_no_fingerprints()
    {
        const string Call = "Console.WriteLine(a[1] + b[2] * c[3] - d[4] / e[5] + f[6] % g[7] + h[8]);";
        string file = $"class C {{ void A(int a, int b, int c, int d) => {Call} void B() {{ {Call} }} }}";

        Assert.That(Count(file), Is.Zero);
        Assert.That(Count(file.Replace("Console.WriteLine", "Send")), Is.Positive);

        static int Count(string code) => new Fingerprints([SourceFile.OfText("C.cs", code)], new StarterCode([])).Count;
    }

    [Test]
    public void A_sample_is_starter_code_even_if_it_never_reads_its_variable()
    {
        const string Sample = "var wait = a[1] + b[2] * c[3] - d[4] / e[5] + f[6] % g[7] + h[8] * i[9];";
        SourceFile[] work = [SourceFile.OfText("C.cs", InMethod($"{Sample} F(wait);"))];

        Assert.That(new Fingerprints(work, new StarterCode([], SourceFile.OfText("PAGE.md", Sample))).Count, Is.Zero);
        Assert.That(new Fingerprints(work, new StarterCode([])).Count, Is.Positive);
    }

    [TestCase(" + a")]
    [TestCase(".ToString()")]
    public void A_long_chain_does_not_overflow_the_stack(string link) =>
        Assert.That(Remains($"var unused = F(){string.Concat(Enumerable.Repeat(link, 5000))};"), Is.EqualTo(AsWritten("F();")));

    private static string InMethod(string statements) => $"partial class C {{ async Task M() {{ {statements} }} }}";

    private static ParsedFile Parse(string code) => ParsedFile.Of(SourceFile.OfText("C.cs", code));

    private static string Remains(string statements)
    {
        var file = Parse(InMethod(statements));
        return Tokens(file, PaddingFinder.Find([file, Parse(OtherFile)]));
    }

    private static string AsWritten(string statements) => Tokens(Parse(InMethod(statements)), PaddingFinder.Find([]));

    private static string Tokens(ParsedFile file, Padding padding)
    {
        Assert.That(file.Root.GetDiagnostics(), Is.Empty);
        var tokens = PlainStyle.MembersOf(file, padding).SelectMany(member => member);
        return string.Join(' ', tokens.Select(token => token.Kind == SyntaxKind.IdentifierToken ? token.Text : $"{token.Kind}"));
    }
}
