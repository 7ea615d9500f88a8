using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Labs.Framework;

namespace Labs.Wire.Tests;

[SuppressMessage("Performance", "CA1812", Justification = "The records are inspected, but never created.")]
[SuppressMessage("Performance", "CA1852", Justification = "Some records must not be sealed.")]
[SuppressMessage("Design", "MA0053", Justification = "Some records must not be sealed.")]
[SuppressMessage("CodeQuality", "IDE0051", Justification = "Some records test the rules for private members.")]
[SuppressMessage("CodeQuality", "IDE0052", Justification = "Some records test the rules for private members.")]
internal sealed class ShapeRulesTests
{
    private const string Kinds = "if the value can have several types, derive them from one abstract record";

    private enum Color : byte
    {
        Red,
    }

    [TestCaseSource(nameof(Refused))]
    public void A_type_that_cannot_be_sent_is_refused_with_a_fix(Action find, string expected)
    {
        var problem = Assert.Throws<MessageException>(() => find());

        Assert.That(problem.Message, Is.EqualTo(expected));
    }

    [TestCaseSource(nameof(Refused))]
    public void A_type_that_cannot_be_sent_is_refused_again_at_the_second_use(Action find, string expected)
    {
        Assert.Throws<MessageException>(() => find());

        Assert.That(() => find(), Throws.TypeOf<MessageException>().With.Message.EqualTo(expected));
    }

    [TestCaseSource(nameof(Allowed))]
    public void A_type_that_can_be_sent_has_a_shape(Action find) => Assert.That(() => find(), Throws.Nothing);

    [Test]
    public void A_shape_is_built_once()
    {
        var first = Shape.Of<Everything>();

        Assert.That(Shape.Of<Everything>(), Is.SameAs(first));
    }

    [Test]
    public void A_record_inside_a_refused_record_is_not_remembered_as_valid()
    {
        Assert.Throws<MessageException>(() => Shape.Of<Outer>());
        Assert.Throws<MessageException>(() => Shape.Of<Middle>());
    }

    [Test]
    public void Several_threads_can_use_a_new_type_at_the_same_time()
    {
        var start = new ManualResetEventSlim();
        var encoded = new byte[8][];
        var threads = Enumerable.Range(0, encoded.Length).Select(i => new Thread(() =>
        {
            start.Wait();
            encoded[i] = MessageCodec.Encode(new First(new Second([new First(null)])));
        })).ToList();
        threads.ForEach(t => t.Start());
        start.Set();
        threads.ForEach(t => t.Join());

        Assert.That(encoded, Has.All.EqualTo(encoded[0]));
    }

    private static IEnumerable<TestCaseData> Refused() =>
    [
        Case<int>("int is not a record; messages and saved states must be records. Make it a member of a 'sealed record'."),
        Case<string>("string is not a record; messages and saved states must be records. Make it a member of a 'sealed record'."),
        Case<Pair>("Pair is a record struct; messages and saved states must be records. Declare it as 'sealed record'."),
        Case<Plain>("Plain is not a record; messages and saved states must be records. Declare it as 'sealed record'."),
        Case<IMarker>($"IMarker is not a record; messages and saved states must be records. Use the type of your record instead; {Kinds}."),
        Case<List<Empty>>("List<Empty> is not a record; messages and saved states must be records. Make it a member of a 'sealed record'."),

        Case<Has<DateTime>>("Has<DateTime>.Value is a DateTime, which can't be serialized; send a TimeSpan or a long instead."),
        Case<Has<DateTimeOffset?>>("Has<DateTimeOffset?>.Value is a DateTimeOffset, which can't be serialized; send a TimeSpan or a long instead."),
        Case<Has<List<DateTime>>>("Has<List<DateTime>>.Value contains a DateTime, which can't be serialized; send a TimeSpan or a long instead."),
        Case<Has<object>>($"Has<object>.Value is an object, so the receiver can't know its type; use the value's real type instead, or, {Kinds}."),
        Case<Has<Dictionary<string, object[]>>>(
            $"Has<Dictionary<string, object[]>>.Value contains an object, so the receiver can't know its type; use the value's real type instead, or, {Kinds}."),
        Case<Has<Action>>("Has<Action>.Value is an Action, which is code and can't be serialized; send its data instead."),
        Case<Has<Task<int>>>("Has<Task<int>>.Value is a Task<int>, which can't be serialized; await it and send its result instead."),
        Case<Has<ValueTask>>("Has<ValueTask>.Value is a ValueTask, which can't be serialized; await it and send its result instead."),
        Case<Has<Exception>>("Has<Exception>.Value is an Exception, which can't be serialized; send its message as a string instead."),
        Case<Has<(int, Half)>>("Has<(int, Half)>.Value contains a Half, which can't be serialized; send a float instead."),
        Case<Has<nint>>("Has<nint>.Value is a nint, which can't be serialized; send a long instead."),
        Case<Has<Half>>("Has<Half>.Value is a Half, which can't be serialized; send a float instead."),
        Case<Has<int[,]>>("Has<int[,]>.Value is an int[,], which can't be serialized; send an array of arrays instead."),
        Case<Has<Memory<int>>>("Has<Memory<int>>.Value is a Memory<int>, which can't be serialized; send an int[] instead."),
        Case<Has<Stack<int>>>("Has<Stack<int>>.Value is a Stack<int>, which can't be serialized; send a List<int> or an int[] instead."),
        Case<Has<ImmutableDictionary<string, int>>>(
            "Has<ImmutableDictionary<string, int>>.Value is an ImmutableDictionary<string, int>, which can't be serialized; " +
            "send a Dictionary<string, int> instead."),
        Case<Has<HashSet<Tree>>>(
            "Has<HashSet<Tree>>.Value has set items of type Tree, but a List<Tree> is compared by reference, so a copy would never equal its original; " +
            "use numbers, strings, or tuples and records of these, or send the items in a List."),
        Case<Has<SortedDictionary<Pair, int>>>(
            "Has<SortedDictionary<Pair, int>>.Value sorts keys of type Pair, but a Pair has no order of its own, and a comparer is not sent; " +
            "let Pair implement IComparable<Pair>, or send the items in a List."),
        Case<Has<Version>>("Has<Version>.Value is a Version, which can't be serialized; send numbers, strings, bytes, lists or records of these instead."),
        Case<Has<IMarker>>($"Has<IMarker>.Value is an IMarker, an interface, so the receiver can't know its type; use a record type instead, or, {Kinds}."),
        Case<Has<Plain>>("Has<Plain>.Value is a Plain, a class that isn't a record; declare it as 'sealed record'."),
        Case<Has<Point>>("Has<Point>.Value is a Point, a struct that isn't a record; declare it as 'record struct'."),
        Case<Has<Deep>>("Deep.At is a DateTime, which can't be serialized; send a TimeSpan or a long instead."),

        Case<Abstract>("Abstract is an abstract record, and no sendable record derives from it; derive a sealed record from it, in the same project."),
        Case<Has<Base>>("Derived derives from Base, so its extra members would be lost; make Base abstract, or derive both from an abstract record."),
        Case<OpenBase<int>>("OpenDerived derives from OpenBase<int>, so its extra members would be lost; make OpenBase<int> abstract, or derive both from an abstract record."),

        Case<PrivateField>("PrivateField._secret is a private field, so it would not be sent; make it a public property, or remove it."),
        Case<InternalField>("InternalField.Secret is an internal field, so it would not be sent; make it a public property, or remove it."),
        Case<ProtectedField>("ProtectedField.Secret is a protected field, so it would not be sent; make it a public property, or remove it."),
        Case<InheritedField>("HoldsField._secret is a private field, so it would not be sent; make it a public property, or remove it."),
        Case<PublicField>("PublicField.Term is a field, but only properties are sent; add '{ get; set; }' to it."),
        Case<PrivateProperty>("PrivateProperty.Secret is not public, so it would not be sent; make it public, or remove it."),
        Case<PrivateSetter>("PrivateSetter.Term has no public setter, so the receiver can't set it; make its setter public."),
        Case<GetOnly>("GetOnly.Twice has no public setter, so the receiver can't set it; write '{ get; init; }', or make it a parameter of the record."),
        Case<Has<GetOnlyStruct>>("GetOnlyStruct.Term has no public setter, so the receiver can't set it; write '{ get; init; }'."),
        Case<Lazy>("Lazy.Text has no public setter, so the receiver can't set it; write '{ get; init; }', or make it a parameter of the record."),
        Case<TwoConstructors>(
            "TwoConstructors has 2 public constructors, so the receiver can't know which one to call; keep one, and make the others static methods."),
        Case<NoConstructor>("NoConstructor has no public constructor, so the receiver can't create it; make one public."),
        Case<LostParameter>("LostParameter's constructor has a parameter 'index', but LostParameter has no public property of that name; add one."),
        Case<OtherType>("OtherType.Term is a long, but the constructor's parameter 'term' is an int; make them the same type."),
        Case<OnlyCase>("OnlyCase's constructor parameter 'term' matches both OnlyCase.Term and OnlyCase.TERM; rename one."),
        Case<Endless<int>>("Endless<int> contains more than 256 different record types; use fewer, or check whether a generic record contains itself."),
        Case<Hides>("Hidden.Term is hidden by Hides.Term, so it would not be sent; rename one."),
    ];

    private static IEnumerable<TestCaseData> Allowed() =>
    [
        Good<Everything>(),
        Good<Empty>(),
        Good<Tree>(),
        Good<Left>(),
        Good<Has<Has<Has<int>>>>(),
        Good<Has<Pair?>>(),
        Good<Has<Dictionary<Color, List<Tree?>[]>>>(),
        Good<Has<byte[][]>>(),
        Good<NotSealed>(),
        Good<Derived>(),
        Good<Overrides>(),
        Good<Computed>(),
        Good<CamelCase>(),
        Good<Mutable>(),
        Good<FieldKeyword>(),
        Good<EmptyConstructorToo>(),
        Good<HasStatics>(),
        Good<Has<MutablePair>>(),
    ];

    private static TestCaseData Case<T>(string expected) =>
        new TestCaseData((Action)(() => Shape.Of<T>()), expected).SetArgDisplayNames(typeof(T).Name + " " + expected.Split(' ')[0]);

    private static TestCaseData Good<T>() =>
        new TestCaseData((Action)(() => Shape.Of<T>())).SetArgDisplayNames(typeof(T).ToString().Split('+')[^1]);

    private interface IMarker;

    private abstract record Abstract(int Term);

    private readonly record struct Pair(int First, string Second);

    private record struct MutablePair(int First, string Second);

    private readonly record struct GetOnlyStruct(int Index)
    {
        public int Term { get; } = Index;
    }

    private struct Point
    {
        public int X { get; set; }
    }

    private record Base(int Term);

    private record OpenBase<T>(T Value);

    private record HoldsField
    {
        private readonly int _secret = 1;

        public int Twice => 2 * _secret;
    }

    private abstract record Hidden
    {
        public int Term { get; init; }
    }

    private abstract record Overridden
    {
        public virtual int Term { get; init; }
    }

    private record NotSealed(int Term);

    private sealed class Plain;

    private sealed record Has<T>(T Value);

    private sealed record Empty;

    private sealed record Deep(DateTime At);

    private sealed record Outer(Middle Middle);

    private sealed record Middle(Outer? Outer, DateTime At);

    private sealed record Derived(int Term, int Index) : Base(Term);

    private sealed record OpenDerived(int Index) : OpenBase<int>(Index);

    private sealed record PrivateField(int Term)
    {
        private int _secret;

        public int Count() => _secret++;
    }

    private sealed record InternalField
    {
        internal int Secret = 1;
    }

    private record ProtectedField
    {
        protected int Secret = 1;
    }

    private sealed record InheritedField : HoldsField;

    private sealed record PublicField
    {
        public int Term = 1;
    }

    private sealed record PrivateProperty(int Term)
    {
        private int Secret { get; set; }
    }

    private sealed record PrivateSetter
    {
        public int Term { get; private set; }

        public void Raise() => Term++;
    }

    private sealed record GetOnly(int Term)
    {
        public int Twice { get; } = 2 * Term;
    }

    private sealed record Lazy(int Term)
    {
        public string Text => field ??= "term " + Term;
    }

    private sealed record TwoConstructors(int Term, int Index)
    {
        public TwoConstructors(int term)
            : this(term, 0)
        {
        }
    }

    private sealed record NoConstructor
    {
        private NoConstructor()
        {
        }

        public static NoConstructor Make() => new();
    }

    private sealed record LostParameter
    {
        public LostParameter(int term, int index) => Term = term + index;

        public int Term { get; }
    }

    private sealed record OtherType
    {
        public OtherType(int term) => Term = term;

        public long Term { get; }
    }

    private sealed record OnlyCase
    {
        public OnlyCase(int term) => Term = TERM = term;

        public int Term { get; }

        public int TERM { get; }
    }

    private sealed record Hides : Hidden
    {
        public new int Term { get; init; }
    }

    private sealed record Overrides : Overridden
    {
        public override int Term { get; init; }
    }

    private sealed record Computed(int Term)
    {
        public int Next => Term + 1;

        public int this[int index] => index;
    }

    private sealed record CamelCase
    {
        public CamelCase(int term) => Term = term;

        public int Term { get; }
    }

    private sealed record Mutable
    {
        public int Term { get; set; }

        public required string Name { get; set; }
    }

    private sealed record FieldKeyword
    {
        public int Term { get => field; init => field = Math.Max(value, 0); }
    }

    private sealed record EmptyConstructorToo(int Term)
    {
        public EmptyConstructorToo()
            : this(0)
        {
        }
    }

    private sealed record HasStatics(int Term)
    {
        public const int Least = 1;

        private static readonly object Nothing = new();

        public static HasStatics Zero { get; } = new(Nothing is null ? 1 : 0);
    }

    private sealed record Endless<T>(Endless<List<T>> Inner);

    private sealed record First(Second? Second);

    private sealed record Second(List<First> Firsts);

    private sealed record Left(Right? Right);

    private sealed record Right(Left? Left);
}
