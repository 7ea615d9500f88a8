using Labs.Grader.Classes;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Tests;

/// <summary>Checks that <c>labs copies</c> sees the same tokens in each style in which an editor can write a program.</summary>
public sealed class PlainStyleTests
{
    private const string Member = "int F(int x) { return x + 1; }";

    [TestCase("using A; using static B.C; using D = E.F;\nclass G { @ }")]
    [TestCase("namespace A; class G { @ }")]
    [TestCase("namespace A { using B; namespace C { class G { @ } } }")]
    [TestCase("[A] internal sealed partial class G<T>(int x) : H(x), I where T : class { [B(1)] @ }")]
    [TestCase("record G(int X) { private protected static async @ enum E { A, B } delegate void D(); }")]
    [TestCase("class G { struct H { readonly @ } }")]
    [TestCase("#if DEBUG\nclass G { @ }\n#endif")]
    [TestCase("#if NET10_0_OR_GREATER && !RELEASE\nclass G { @ }\n#else\nclass H { void I() { J(); } }\n#endif")]
    [TestCase("#define MINE\nclass G {\n#if MINE\n@\n#endif\n#if false\nvoid I() { J(); }\n#endif\n}")]
    [TestCase("#nullable disable\n#pragma warning disable\nclass G {\n#region R\n#line 90\n/** <a/> */ @ // b\n#endregion\n}")]
    public void Only_the_compiled_members_of_a_file_count(string file) =>
        Assert.That(Tokens(file.Replace("@", Member)), Is.EqualTo(["n ( n ) => n + 0 ; }"]));

    [TestCase("int F() { return a; }", "int F() => a;", "int F => a;", "int F { get => a; }", "int F { get { return a; } }")]
    [TestCase("void F() { G(); }", "void F() => G();", "void F() => _ = G();")]
    [TestCase("async Task<int> F() { return await G(); }", "Task<int> F() => G();")]
    [TestCase("C() { G(); }", "C() => G();")]
    [TestCase("void F() { throw e; }", "void F() => throw e;")]
    [TestCase("int F() { if (c) return a; return b; }", "int F() => c ? a : b;")]
    [TestCase("void F() { if (c) x = a; else x = b; }", "void F() => x = c ? a : b;")]
    [TestCase("int this[int i] { get { return a; } set { G(); } }", "int this[int i] { get => a; set => G(); }")]
    [TestCase("static C operator +(C a, C b) { return a; }", "static C operator +(C a, C b) => a;")]
    [TestCase("int _a = G(1);", "int A { get; private set; } = G(1);", "int _a; C() { _a = G(1); }", "int _a; C() => this._a = G(1);")]
    [TestCase("int _a, _b; C(int a) { _a = a; _b = 1; G(); }", "int _a = a, _b = 1; C(int a) { G(); }")]
    [TestCase("int _a; C _b;", "int _a = 0; C _b = null; bool _c = false; int D { get; } = default;")]
    [TestCase("void F() { G(1); } int G(int x) => x;", "void F() { G(1); int G(int x) => x; }")]
    [TestCase("void F() { G(1); } int G(int x) => x;", "void F() { Func<int, int> g = x => x; g(1); }")]
    public void Members_in_each_style_are_equal(params string[] styles) =>
        AssertEqual(styles.Select(members => $"class C {{ {members} }}"));

    [TestCase("if (a) F(); while (b) G();", "if (a) { F(); } while (b) { G(); }", "{ if (a) { { F(); }; } } while (b) G();")]
    [TestCase("if (a) F(); else if (b) G(); else H();", "if (a) { F(); } else { if (b) { G(); } else { H(); } }")]
    [TestCase("if (a) return; else F();", "if (a) return; F();")]
    [TestCase("if (a) { if (b) F(); }", "if (a && b) F();")]
    [TestCase("while (true) F();", "for (;;) F();")]
    [TestCase("using (var a = F()) { G(); }", "using var a = F(); G();", "using (F()) G();")]
    [TestCase("var a = F(); G(a);", "List<int[]>? a = F(); G(a);", "System.Int32 a = F(); G(a);")]
    [TestCase("int a = F(); G(a);", "int a; a = F(); G(a);", "int a = 0; a = F(); G(a);")]
    [TestCase("foreach (var a in b) F();", "foreach (int a in b) F();", "foreach (var (c, d) in b) F();")]
    [TestCase("var e = F(); G(e.A);", "var (a, b) = F(); G(a);", "(int a, _) = F(); G(a);")]
    [TestCase("F(out var a);", "F(out int a);", "int a; F(out a);", "string a = null; F(out a);")]
    [TestCase("F();", "_ = F();")]
    [TestCase("a++;", "++a;", "a += 1;", "a = a + 1;")]
    [TestCase("a[i] >>= b; c--;", "a[i] = a[i] >> b; c = c - 1;")]
    [TestCase("a += \"b\";", "a = a + \"b\";")]
    [TestCase("a ??= b;", "a = a ?? b;", "if (a is null) { a = b; }")]
    [TestCase("var a = F() ?? b; G(a);", "var a = F(); if (a == null) a = b; G(a);")]
    [TestCase("var a = F() ?? throw e; G(a);", "var a = F(); if (a == null) throw e; G(a);")]
    [TestCase("b = a ?? throw e;", "if (a == null) throw e; b = a;")]
    [TestCase("a?.F();", "if (a != null) a.F();", "if (a is not null) { a(); }", "a?.Invoke();")]
    [TestCase("return c ? a : b;", "if (c) return a; else return b;", "if (c) { return a; } return b;")]
    [TestCase("return c ? throw e : d ? a : b;", "if (c) throw e; if (d) return a; return b;")]
    [TestCase("var x = c ? a : b;", "int x; if (c) x = a; else x = b;")]
    [TestCase("return a < b;", "if (a < b) return true; return false;", "if (a >= b) return false; else return true;")]
    [TestCase("return a != 1 && (b || c);", "if (a == 1) return false; if (b) return true; return c;")]
    [TestCase("x = c;", "if (c) x = true; else x = false;")]
    [TestCase("return a ?? b;", "if (a != null) return a; return b;", "if (a == null) return b; return a;")]
    [TestCase("if (x is T) { var t = (T)x; F(t); }", "if (x is T t) F(t);", "switch (x) { case T t: F(t); break; }")]
    [TestCase(
        "return x switch { 1 or 2 => a, 3 when c => b, _ => throw e, };",
        "return x switch { 1 or 2 => a, 3 when c => b, 4 => throw new NotImplementedException(), _ => throw e };",
        "switch (x) { default: throw e; case 1: case 2: return a; case 3 when c: { return b; } }",
        "switch (x) { case 1 or 2: return a; case 3 when c: return b; case 4: break; } throw e;",
        "if (x == 1 || x == 2) return a; else if (x == 3 && c) return b; throw e;")]
    [TestCase("y = x switch { 1 => a, _ => b };", "switch (x) { case 1: { y = a; break; } default: y = b; break; }")]
    [TestCase("var a = new T { B = 1, [k] = 2 };", "T a = new(); a.B = 1; a[k] = 2;")]
    [TestCase("List<int> a = [1, 2];", "var a = new List<int>(); a.Add(1); a.Add(2);", "int[] a = { 1, 2 };")]
    [TestCase("var a = new T { { k, 1 } };", "var a = new T(); a.Add(k, 1);")]
    public void Statements_in_each_style_are_equal(params string[] styles) => AssertEqual(styles.Select(InMethod));

    [TestCase("a", "this.a", "base.a", "@a", "global::System.Int32.MaxValue", "int.MaxValue", "G<int>.A", "a?.B", "a!", "((a))", "(long)a")]
    [TestCase("Max(a, b)", "System.Math.Max<int>(val1: a, val2: b)")]
    [TestCase("a + b * c", "a + (b * c)")]
    [TestCase("\"a\"", "@\"a\"", "\"\"\"a\"\"\"", "\"a\"u8", "string.Empty", "nameof(a)", "$\"a{b.ToString()}\"", "b + \"a\" + c")]
    [TestCase("default", "default(int)")]
    [TestCase("(a, b)", "(A: a, B: b)")]
    [TestCase("new { a.B }", "new { B = a.B, }")]
    [TestCase("a with { B = 1 }", "a with { B = 1, }")]
    [TestCase("new T(a)", "new(a)", "new List<int>(a)", "[.. a]", "a.ToList()", "a.ToArray()")]
    [TestCase("new T()", "new()", "new T { }", "[]", "new int[0]", "new int[] { }", "Array.Empty<int>()")]
    [TestCase("[a, b]", "[a, b,]", "new[] { a, b }", "new int[] { a, b }", "new List<int>() { a, b, }")]
    [TestCase("x => x + 1", "(int x) => x + 1", "static (x) => { return x + 1; }", "delegate (int x) { return x + 1; }")]
    [TestCase("G", "x => G(x)", "() => { this.G(); }", "async (x, y) => await G(x, y)")]
    [TestCase("a.Any(p)", "a.Where(p).Any()")]
    [TestCase("a[^1]", "a[a.Count - 1]")]
    [TestCase("a[1..] + a[..n]", "a.Substring(1) + a.Substring(0, n)")]
    [TestCase("a == null", "a is null", "null == a", "!(a != null)", "a is not { }", "!a.HasValue")]
    [TestCase("a != null", "a is not null", "!(a is null)", "a is { } b", "a is object", "a.HasValue")]
    [TestCase("a == R.B", "a is R.B", "!(a is not R.B)")]
    [TestCase("a", "a == true", "a is not false", "a != false", "!!a", "a ? true : false")]
    [TestCase("a > 0 && a <= 9", "0 < a && 9 >= a", "a is > 0 and <= 9", "a is not (<= 0 or > 9)", "!(a <= 0 || a > 9)")]
    [TestCase("a != null && a.B.C == 1 && a.D > 2", "a is { B.C: 1, D: > 2 }")]
    [TestCase("a ?? b", "a != null ? a : b", "a is null ? b : a", "a.HasValue ? a.Value : b")]
    [TestCase("a?.B()", "a == null ? null : a.B()")]
    [TestCase("a && b", "a ? b : false")]
    [TestCase("!a || b", "a ? b : true")]
    public void Expressions_in_each_style_are_equal(params string[] styles) => AssertEqual(styles.Select(one => InMethod($"F({one});")));

    [TestCase("F(a);", "F(a, b);", "F(1);", "F(out a);", "await F(a);", "F(G(a));", "F(new(a));", "F(a[b]);", "return F(a);")]
    [TestCase("F(a == b);", "F(a != b);", "F(a < b);", "F(a && b);", "F(a || b);", "F(!a);", "F(a ?? b);", "F(a ? b : c);")]
    [TestCase("if (a) { F(); G(); }", "if (a) F(); G();", "while (a) { F(); G(); }", "if (a != null) { F(); G(); }", "F(); G();")]
    [TestCase("a = b;", "a += b;", "a -= b;", "a++;", "int a = 1;", "if (c) a = true; a = false;", "a = c ? b : d;")]
    public void Different_programs_stay_different(params string[] programs) =>
        Assert.That(programs.Select(one => string.Concat(Tokens(InMethod(one)))), Is.Unique);

    [Test]
    public void Each_name_keeps_its_line()
    {
        string[] lines =
        [
            "switch (n1) {", "case n2:", "_ = n3();", "n4(n4 => n4 + 1);", "break; }", "if (n6) return", "n7 ? n7 :", "[n8];",
        ];

        var names = MembersOf($"class C {{ void n0() {{\n{string.Join('\n', lines)} }} }}").Single()
            .Where(token => token is { Kind: SyntaxKind.IdentifierToken, Text: not null }).ToList();

        Assert.That(names, Has.Count.EqualTo(11));
        Assert.That(names.Select(name => name.Text), Is.EqualTo(names.Select(name => $"n{name.Line}")));
    }

    [TestCase("a", " + a")]
    [TestCase("a", " && !a")]
    [TestCase("a", ".F()")]
    [TestCase("a", "++")]
    [TestCase("a is 1", " or 1")]
    [TestCase("a", " is 1 or 2")]
    [TestCase("a", " switch { 1 => a, 2 => b }")]
    public void A_long_chain_gives_a_proportional_number_of_tokens(string first, string link)
    {
        const int Links = 5000;
        string file = InMethod($"F({first}{string.Concat(Enumerable.Repeat(link, Links))});");

        Assert.That(MembersOf(file).Single(), Has.Length.InRange(Links, 20 * Links));
    }

    private static string InMethod(string statements) => $"class C {{ async Task M() {{ Begin(); {statements} }} }}";

    private static void AssertEqual(IEnumerable<string> files)
    {
        Assert.That(files.SelectMany(file => CSharpSyntaxTree.ParseText(file).GetDiagnostics()), Is.Empty);
        Assert.That(files.Select(Tokens), Is.All.EqualTo(Tokens(files.First())));
    }

    // Nothing counts as padding here, so that two cases can't be equal just because both were left out.
    private static List<SourceToken[]> MembersOf(string file) =>
        PlainStyle.MembersOf(ParsedFile.Of(SourceFile.OfText("C.cs", file)), PaddingFinder.Find([]));

    // Writes each member with 'n' for a name and '0' for a number.
    private static string[] Tokens(string file) =>
    [
        .. MembersOf(file).Select(member => string.Join(' ', member.Select(token => token.Kind switch
        {
            SyntaxKind.IdentifierToken => "n",
            SyntaxKind.NumericLiteralToken => "0",
            var kind => SyntaxFacts.GetText(kind) is [_, ..] text ? text : $"{kind}",
        }))).Order(StringComparer.Ordinal),
    ];
}
