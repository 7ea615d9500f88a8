using System.Reflection;
using Labs.Analyzers;
using Labs.Framework;
using Labs.Wire;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Checks that the compiler warns of exactly the types that the codec refuses, with the codec's message.</summary>
[TestFixture]
internal sealed class CodecAgreementTests
{
    private static readonly string[] Types =
    [
        "bool", "char", "byte", "sbyte", "short", "ushort", "int", "uint", "long", "ulong", "Int128", "UInt128", "nint", "nuint", "Half",
        "float", "double", "decimal", "string", "object", "TimeSpan", "Guid", "DateTime", "DateOnly", "DayOfWeek", "Version", "int?",
        "Memory<byte>", "ReadOnlyMemory<byte>", "Memory<int>", "Memory<byte[]>", "ArraySegment<byte>", "int[,]", "int[][]", "(int Term, string Key)",
        "(int, int)?", "(int, int, int, int, int, int, int, int)", "Tuple<int>", "KeyValuePair<int, int>", "HashSet<int>", "SortedSet<string>",
        "Queue<int>", "IList<int>", "IEnumerable<int>", "ImmutableList<int>", "ImmutableArray<int>", "IReadOnlyList<int>", "ArrayList",
        "IDictionary<int, int>", "IReadOnlyDictionary<int, int>", "SortedDictionary<int, int>", "Dictionary<int, int>.KeyCollection", "Action",
        "Func<int>", "Task", "ValueTask<int>", "IOException", "IComparable", "JsonElement", "System.Numerics.BigInteger",
        "ISet<int>", "IReadOnlySet<int>", "ICollection<int>", "IReadOnlyCollection<int>", "IImmutableList<int>", "ImmutableSortedSet<int>",
        "ImmutableSortedDictionary<int, int>", "ImmutableHashSet<int>", "Stack<int>", "(int, byte[])", "(int, DateTime)", "ValueTuple",
        "SortedList<int, int>", "ILookup<int, int>",
        "ValueTuple<int>", "ValueTuple<int, int, int, int, int, int, int, int>", "Tuple<int, int, int, int, int, int, int, Tuple<int>>",
    ];

    private static readonly string[] Places = ["@", "List<@[]>", "Dictionary<@, @>", "(@ One, int)", "SortedSet<@>[]"];

    // Each declares the saved state S, and has a part of its refusal, or null.
    private static readonly (string Code, string? Refusal)[] KindsAndKeys =
    [
        ("public abstract record S; public abstract record M : S; public record A(S Next) : M; public record B() : A(default(S));", null),
        ("public abstract record S; public abstract record M : S; record A(Half H) : M;", "A.H is a Half"),
        ("public abstract record S { S() { } sealed record A : S; } ", null),
        ("public abstract record S; file record A(Half H) : S;", "A.H is a Half"),
        ("public abstract record S; class X { record A : S; } class Y { record A : S; }", null),
        ("public abstract record S; record A<T>(T V) : S;", "can't know its type parameter T"),
        ("public abstract record S; public abstract record M<T>(T V) : S; public record A(int V) : M<int>(V);", null),
        ("public record S(K<int> K); public abstract record K<T>; record A<T>(T V) : K<T>; record B(Half H) : K<long>;", null),
        ("public record S(K<Half> K); public abstract record K<T> { record A(T V) : K<T>; }", "A.V is a Half"),
        ("public record S(K<int, Half[]> K); public abstract record K<T, U>; record A<U, T>(U V) : K<T, U[]>;", "A<Half, int>.V is a Half"),
        ("public record S(K<int, long> K); public abstract record K<T, U>; record A<T> : K<T, T>;", "no sendable record derives from it"),
        ("public record S(K<(int A, int B)> K); public abstract record K<T>; record A : K<(int, int)>;", null),
        ("public record S(K<int?> K); public abstract record K<T>; record A<T> : K<T> where T : struct;", "no sendable record derives from it"),
        ("public record S(K<int> K); public abstract record K<T>; record A<T> : K<T> where T : class;", "no sendable record derives from it"),
        ("public record S(K<string> K); public abstract record K<T>; record A<T> : K<T> where T : new();", "no sendable record derives from it"),
        ("public record S(K<S> K); public abstract record K<T>; record A<T> : K<T> where T : IComparable<T>;", "no sendable record derives from it"),
        ("public record S(K<int> K); public abstract record K<T>; record A<T> : K<T> where T : unmanaged, IComparable<T>;", null),
        ("public record S(K<int> K); public abstract record K<T>; record A<T>(K<List<T>> Next) : K<T>;", "more than 256 different record types"),
        ("public record S(K<int> K); public record K<T>(T V, K<(T, T)> Next);", "more than 256 different record types"),
        ("public record S { public S((int, int) at) { } public (int Term, int Index) At { get; } }", null),
        ("public record S(HashSet<K> All); public abstract record K; record A(K Next) : K;", null),
        ("public record S(HashSet<K> All); public abstract record K; record A(byte[] B) : K;", "a byte[] is compared by reference"),
        ("public record S(HashSet<S> All);", "compared by reference"),
        ("public record S(HashSet<(int, byte[])> All);", "a byte[] is compared by reference"),
        ("public record S(Dictionary<Tuple<int, (string, ReadOnlyMemory<byte>)?>, int> All);", "a ReadOnlyMemory<byte> is compared by"),
        ("public record S(SortedSet<(int, byte[])> All);", "a byte[] has no order"),
        ("public record S(HashSet<K> All); public sealed record K(byte[] B) { public bool Equals(K? k) => true; }", null),
        ("public record S(HashSet<K> All); public record struct K(byte[] B) { public bool Equals(K k) => true; }", null),
        ("public record S(HashSet<K> All); public record struct K(byte[] B);", "compared by reference"),
        ("public record S(SortedSet<(int, K?)> All); public record struct K : IComparable<K> { public int CompareTo(K k) => 0; }", null),
        ("public record S(SortedSet<Tuple<K>> All); public record K : IComparable<K> { public int CompareTo(K? k) => 0; }", "no order"),
        ("public record S(SortedSet<(int, K)> All); public record K;", "let K implement IComparable<K>"),
    ];

    // Each declares the saved state S.
    private static readonly string[] States =
    [
        "public record S;",
        "public class S;",
        "public interface S;",
        "public class S : List<int>;",
        "public abstract record S;",
        "public abstract record S; public record B : S; public record A : S; public record D : S; public record C : S;",
        "public record S; public record B : S; public record A : S;",
        "public record S(K K); public abstract record K; public record A : K;",
        "public record S(A A); public abstract record K(int Term); public record A(int Term) : K(Term);",
        "public record S(K<int> K); public record K<T>(T Value); public record A() : K<string>(\"\");",
        "public record S(K K); public interface K;",
        "public record S(K K); public struct K;",
        "public record S(K K); public class K;",
        "public record S(K K); public enum K : byte { A }",
        "public record S(K K); public delegate void K();",
        "public record S(K? K); public readonly record struct K(int Term);",
        "public record S(K K); public record struct K(int Term) { public int Twice { get; } = 2 * Term; }",
        "public record S(K K); public struct K { bool PrintMembers(int other) => true; public static bool operator ==(K a, K b) => true; public static bool operator !=(K a, K b) => false; }",
        "public record S(O<int>.K K); public class O<T> { public record K(T Value); }",
        "public record S(O<DateTime>.K<int> K); public class O<T> { public record K<U>(T Value, U Other); }",
        "public record S(S? Next, List<S> All);",
        "public record S(K<int> K); public record K<T>(K<List<T>> Inner);",
        "public record S(K<int> K); public record K<T>(K<P<T, T>> Inner); public record P<A, B>;",
        "public record S { public int Term; }",
        "public record S { int _term; }",
        "public record S { internal int Term; }",
        "public record S { protected internal int Term; }",
        "public record S { private protected int Term; }",
        "public record S { public const int A = 1; public static int B => 1; static readonly int C = 1; }",
        "public record S { int Term { get; set; } }",
        "public record S { public int Term { get; private set; } }",
        "public record S { public int Term { private get; set; } }",
        "public record S { public List<int> Log { get; } = []; }",
        "public record S { public int Term { get => field; init => field = value; } }",
        "public record S { public string Text => field ??= \"\"; }",
        "public record S { public DateTime At => default; public DateTime this[int i] { get => default; set { } } }",
        "public record S { public DateTime At { get => default; set { } } }",
        "public record S { public required int Term { get; set; } }",
        "public record S { public event Action? Changed; }",
        "public record S { public event Action Changed { add { } remove { } } }",
        "public record S : I<int> { int I<int>.Term { get; set; } } public interface I<T> { T Term { get; set; } }",
        "public partial record S { public partial int Term { get; set; } } partial record S { public partial int Term { get => field; set => field = value; } }",
        "public record S(int Term) { public int Term = Term; }",
        "public record S(in int Term);",
        "public record S(params int[] Terms);",
        "public record S(int Term) { public S() : this(0) { } }",
        "public record S(int Term) { public S(long other) : this(0) { } }",
        "public record S(int Term) { internal S(long other) : this(0) { } }",
        "public record S(int Term) { public S(S other) { } }",
        "public record S { S() { } }",
        "public record S { public S(int term) { } public int Term { get; } }",
        "public record S { public S(int index) { } }",
        "public record S { public S(int term) { } public long Term { get; } }",
        "public record S { public S(string? key) { } public string Key { get; } = \"\"; }",
        "public record S { public S(int term) { } public int Term { get; } public int TERM { get; } }",
        "public record S : B { public new int Term { get; init; } } public abstract record B { public int Term { get; init; } }",
        "public record S : B { public int Term { get; init; } } public abstract record B { int Term; }",
        "public record S : B<int> { public override int Term { get; init; } } public abstract record B<T> { public virtual T Term { get; init; } }",
        "public record S : B { public override int Term => 1; } public abstract record B { public virtual int Term { get; init; } }",
        "public record S(string Key) : B { public override string Key { get; } = Key; } public abstract record B { public virtual object Key { get; } }",
        "public record S : B; public abstract record B { int _term; }",
        .. KindsAndKeys.Select(piece => piece.Code),
        .. Types.SelectMany(type => Places.Select(place => $"public record S({place.Replace("@", type, StringComparison.Ordinal)} Value);")),
    ];

    // Each declares the request Q.
    private static readonly string[] Requests =
    [
        "record Q : IRequest<R>; record R;",
        "record Q(HashSet<int> Set) : IRequest<R>; record R;",
        "record Q : IRequest<R>; record R(DateTime At);",
        "record Q : IRequest<R>; class R;",
        "record Q : IRequest<R>; abstract record R; record Yes : R;",
        "record Q : IRequest<R>, IRequest<Q>; record R;",
        "record Q : B; abstract record B : IRequest<R>; record R;",
        "record struct Q : IRequest<R>; record R;",
        "class Q : IRequest<R>; record R;",
        "abstract record Q : IRequest<R>; record A : Q; record R;",
        "interface Q : IRequest<R>; record R;",
        "record Q : IRequest<R>; record A : Q; record R;",
    ];

    private static readonly Lazy<Corpus> Saved =
        new(() => new(new WireTypeAnalyzer(), States, piece => piece + "class Server { S? Load(INode node) => node.Persister.Load<S>(); }"));

    [Test]
    public void The_compiler_and_the_codec_agree_on_saved_states()
    {
        var refusals = States.ToDictionary(piece => piece, piece => Refusal(() => ShapeOf(Saved.Value.TypeOf(piece, "S"))));

        Assert.That(States.SelectMany(piece => Disagreement(piece, refusals[piece], Saved.Value)), Is.Empty);
        Assert.That(refusals.Values.Count(refusal => refusal is null), Is.GreaterThan(70));
        Assert.That(refusals.Values.Count(refusal => refusal is not null), Is.GreaterThan(140));
    }

    [Test]
    public void The_compiler_and_LabCodec_take_exactly_the_types_that_a_member_can_have()
    {
        string[] pieces =
        [
            .. Types.Select(type => $"public record Has({type} Value); class Server {{ void M() => LabCodec.Encode(default({type})); }}"),
            .. KindsAndKeys.Select(piece => $"{piece.Code} public record Has(S Value); class Server {{ S M() => LabCodec.Decode<S>(\"\"); }}"),
        ];
        var corpus = new Corpus(new WireTypeAnalyzer(), pieces, piece => piece);
        foreach (string piece in pieces)
        {
            var message = corpus.TypeOf(piece, "Has");
            string? refusal = Refusal(() => EncodeDefault(message.GetProperty("Value")!.PropertyType));

            Assert.That(refusal is null, Is.EqualTo(Refusal(() => ShapeOf(message)) is null), piece);
            Assert.That(Disagreement(piece, refusal, corpus), Is.Empty);
        }
    }

    [TestCaseSource(nameof(KindsAndKeys))]
    public void Kinds_and_keys_are_refused_only_if_their_copies_would_differ((string Code, string? Refusal) piece) => Assert.That(
        Refusal(() => ShapeOf(Saved.Value.TypeOf(piece.Code, "S"))), piece.Refusal is null ? Is.Null : Does.Contain(piece.Refusal));

    [Test]
    public void A_disk_opens_after_kinds_are_added_and_reordered()
    {
        string[] versions =
        [
            "abstract record S; record Get(int Key) : S; record Put(int Key) : S;",
            "abstract record S; record Add : S; class Old { record Put : S; } record Put(int Key) : M; abstract record M : S; record Get(int Key) : S;",
        ];
        var built = new Corpus(new WireTypeAnalyzer(), versions, piece => piece);
        object put = Activator.CreateInstance(built.TypeOf(versions[0], "Put"), 7)!;

        byte[] disk = (byte[])Call(nameof(MessageCodec.EncodePart), versions[0], put);

        Assert.That(Call(nameof(MessageCodec.Decode), versions[1], new ReadOnlyMemory<byte>(disk)).ToString(), Is.EqualTo("Put { Key = 7 }"));

        object Call(string method, string version, object argument) =>
            typeof(MessageCodec).GetMethod(method)!.MakeGenericMethod(built.TypeOf(version, "S")).Invoke(null, [argument])!;
    }

    [Test]
    public void The_compiler_and_the_codec_agree_on_requests()
    {
        var handled = new Corpus(new WireTypeAnalyzer(), Requests, piece => piece + "class Server { void Start(INode node) => node.Handle((Q q) => default(R)!); }");

        var wrong = Requests.SelectMany(piece => Disagreement(piece, Refusal(() => MessageType.Of(handled.TypeOf(piece, "Q"))), handled));

        Assert.That(wrong, Is.Empty);
    }

    /// <summary>The compiler doesn't see the private members of another assembly, so it may miss a problem there.</summary>
    [Test]
    public void A_type_of_a_contract_that_the_codec_accepts_gets_no_warning()
    {
        int[] accepted =
            [.. Enumerable.Range(0, States.Length).Where(at => Refusal(() => ShapeOf(Saved.Value.TypeOf(States[at], "S"))) is null)];
        string[] uses =
            [.. accepted.Select(at => $"class Server {{ object? Load(INode node) => node.Persister.Load<global::Piece{at}.S>(); }}")];
        var submission = new Corpus(new WireTypeAnalyzer(), uses, piece => piece, MetadataReference.CreateFromImage(Saved.Value.Image));

        Assert.That(submission.Image, Is.Not.Empty);
        Assert.That(uses.SelectMany(submission.Warnings), Is.Empty);
    }

    private static IEnumerable<string> Disagreement(string piece, string? refusal, Corpus corpus)
    {
        var warnings = corpus.Warnings(piece).Select(warning => warning.Message).ToList();
        if (refusal is null ? warnings.Count > 0 : !warnings.Contains(refusal))
            yield return $"{piece}\n codec: {refusal}\n compiler: {string.Join(" | ", warnings)}\n";
    }

    private static object? ShapeOf(Type type) =>
        typeof(Shape).GetMethod(nameof(Shape.Of))!.MakeGenericMethod(type).Invoke(null, BindingFlags.DoNotWrapExceptions, null, null, null);

    private static object? EncodeDefault(Type type) => typeof(LabCodec).GetMethod(nameof(LabCodec.Encode))!.MakeGenericMethod(type)
        .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [null], null);

    private static string? Refusal(Func<object?> use)
    {
        try
        {
            use();
            return null;
        }
        catch (MessageException refusal)
        {
            return refusal.Message;
        }
    }
}
