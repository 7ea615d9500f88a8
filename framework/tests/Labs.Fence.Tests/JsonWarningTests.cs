using System.Reflection;
using Labs.Analyzers;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Checks that the compiler warns if, and only if, a value doesn't come back from JSON.</summary>
[TestFixture]
internal sealed class JsonWarningTests
{
    // Types, the type of the call, a value with a 7, and how to read the 7.
    private static readonly string[] RoundTrips =
    [
        "|(int, int)|(7, 1)|v.Item1",
        "|List<(int Term, int Index)?>|[(7, 1)]|v[0]!.Value.Term",
        "|Dictionary<string, (int, int)[]>|new() { [\"a\"] = [(7, 1)] }|v[\"a\"][0].Item1",
        "|Tuple<int, int>|new(7, 1)|v.Item1",
        "|KeyValuePair<int, int>|new(7, 1)|v.Key",
        "|HashSet<int>|[7]|v.First()",
        "|Queue<int>|new([7, 1])|v.Peek()",
        "|Stack<int>|new([1, 7])|v.Peek()",
        "record A((int, int) P);|A|new((7, 1))|v.P.Item1",
        "record A(int N, A? Next) { public int Twice => 2 * N; public string Kind { get; } = \"a\"; }|A|new(7, null)|v.N",
        "readonly record struct A(int N);|A|new(7)|v.N",
        "class A { public int N; }|A|new() { N = 7 }|v.N",
        "class A { [JsonInclude] public int N; }|A|new() { N = 7 }|v.N",
        "class A { public int N { get; set; } [JsonIgnore] public int Cache; public static int Zero => 0; }|A|new() { N = 7 }|v.N",
        "class A { internal int N { get; set; } public int M { get; set; } }|A|new() { N = 7 }|v.N",
        "class A { int _n; public int N { get => _n; set => _n = value; } }|A|new() { N = 7 }|v.N",
        "class A { int _n; public A Set() { _n = 7; return this; } public int Get() => _n; }|A|new A().Set()|v.Get()",
        "class A { public int N { get; internal set; } }|A|new() { N = 7 }|v.N",
        "class A { [JsonInclude] public int N { get; internal set; } }|A|new() { N = 7 }|v.N",
        "class A { public List<int> L { get; } = []; }|A|new() { L = { 7 } }|v.L.Sum()",
        "class A(List<int> l) { public List<int> L { get; } = l; }|A|new([7])|v.L.Sum()",
        "class A(int n) { public int N => n; }|A|new(7)|v.N",
        "class A(int n) { public A() : this(0) { } public int N { get; } = n; }|A|new(7)|v.N",
        "struct A(int n) { public int N { get; } = n; }|A|new(7)|v.N",
        "[method: JsonConstructor] struct A(int n) { public int N { get; } = n; }|A|new(7)|v.N",
        "class A : List<(int, int)>;|A|[(7, 1)]|v[0].Item1",
        "class B { public int N; } class A : B;|A|new() { N = 7 }|v.N",
        "record A; record B(int N) : A;|A|new B(7)|v is B b ? b.N : 0",
        "record A; record B(int N) : A;|B|new B(7)|v.N",
        "[JsonDerivedType(typeof(B), \"b\")] abstract record A; record B(int N) : A;|A|new B(7)|v is B b ? b.N : 0",
        "[JsonDerivedType(typeof(B))] record A; record B(int N) : A;|A|new B(7)|v is B b ? b.N : 0",
        "[JsonDerivedType(typeof(B), \"b\")] interface A; record B((int, int) P) : A;|A|new B((7, 1))|v is B b ? b.P.Item1 : 0",
    ];

    private static readonly string[] Pieces =
    [
        """
        record Entry(string Key, List<(int, int)> Pairs);
        class Data { public int Version; public int Term { get; private set; } }
        class Server
        {
            byte[] A() => JsonSerializer.SerializeToUtf8Bytes((1, "a")); // <- The value is a tuple, which comes back from JsonSerializer empty; use LabCodec
            string B(Entry e) => JsonSerializer.Serialize(e); // <- Entry.Pairs contains a tuple
            string C(Data d) => JsonSerializer.Serialize(d); // <- Data.Version is a field
            Data? D(JsonElement e) => e.Deserialize<Data>(); // <- Data.Version is a field <- Data.Term has no public setter
            string E() => JsonSerializer.Serialize(new { Key = "a", Pair = (1, 2) }); // <- The value.Pair is a tuple
            string F() => JsonSerializer.Serialize(new { Keys = new List<int>() });
        }
        """,
        """
        class Server
        {
            static string Encode<T>(T value) => JsonSerializer.Serialize(value);
            static string Pair<T>(T value) => JsonSerializer.Serialize((1, value)); // <- The value is a tuple
            string A() => Encode(1) + Pair(1);
            string B() => Encode((1, 2)); // <- The value is a tuple
        }
        """,
        """
        abstract record Command;
        record Put(string Key) : Command;
        record Endless<T>(Endless<List<T>> A, Endless<T[]> B);
        class Server
        {
            string A(Command c) => JsonSerializer.Serialize(c); // <- Put derives from Command, but JsonSerializer keeps only the members of Command; use LabCodec
            string B(Endless<int> e) => JsonSerializer.Serialize(e);
        }
        """,
    ];

    private static readonly Lazy<Corpus> Compiled = new(() => new(new JsonLossAnalyzer(), [.. RoundTrips, .. Pieces], Complete));

    [TestCaseSource(nameof(RoundTrips))]
    public void There_is_a_warning_exactly_if_a_value_does_not_come_back(string piece)
    {
        object? read = Compiled.Value.TypeOf(piece, "Trip").GetMethod("Run", BindingFlags.Static | BindingFlags.Public)!.Invoke(null, null);

        Assert.That(Compiled.Value.Warnings(piece), read is 7 ? Is.Empty : Is.Not.Empty);
    }

    [TestCaseSource(nameof(Pieces))]
    public void Each_loss_is_reported_at_the_call(string piece) => MarkedLines.Check(piece, Compiled.Value.Warnings(piece));

    [Test]
    public void A_type_that_contains_ever_more_types_is_refused()
    {
        const string Code = "record E<T>(E<T[]> Next); class C { string M(E<int> e) => System.Text.Json.JsonSerializer.Serialize(e); }";

        Assert.That(StudentCompiler.Errors(("A.cs", Code))["A.cs"].Single().GetMessage(), Does.StartWith("E<int>, which contains more than"));
    }

    private static string Complete(string piece) => piece.Split('|') is [var types, var type, var value, var read]
        ? $"{types} class Trip {{ public static int Run() {{ var v = JsonSerializer.Deserialize<{type}>(JsonSerializer.Serialize<{type}>({value}))!; return {read}; }} }}"
        : piece;
}
