using System.Collections.Immutable;

namespace Labs.Wire.Tests;

/// <summary>Generates messages with random content, both ordinary and unusual.</summary>
internal sealed class EverythingSource(int seed)
{
    private static readonly double[] UnusualDoubles =
    [
        0, -0.0, 1, 0.1, double.NaN, double.PositiveInfinity, double.NegativeInfinity, double.Epsilon, double.MaxValue, double.MinValue,
    ];

    private static readonly decimal[] UnusualDecimals =
        [0m, 0.00m, -0.0m, 1.10m, decimal.MaxValue, decimal.MinValue, 0.0000000000000000000000000001m];

    private static readonly string[] UnusualTexts =
        ["", "a", "\0", "\"\\/\b\n", "<script>", "äöü", "\u2028", "😀 pair", "\uFFFD", "$type", "null", "{}", "\uFEFF", "é"];

    private readonly Random _random = new(seed);

    public Everything Next() => new(
        Coin(),
        (char)_random.Next(0x10000),
        (byte)Number(),
        (sbyte)Number(),
        (short)Number(),
        (ushort)Number(),
        (int)Number(),
        (uint)Number(),
        Number(),
        (ulong)Number(),
        new Int128((ulong)Number(), (ulong)Number()),
        new UInt128((ulong)Number(), (ulong)Number()),
        (float)Real(),
        Real(),
        Money(),
        Maybe(Text),
        Day(),
        TimeSpan.FromTicks(Number()),
        new Guid(Bytes(16)),
        Maybe(Bytes),
        Bytes(),
        Coin() ? default : Bytes().AsMemory())
    {
        MaybeInt = Coin() ? (int)Number() : null,
        MaybePoint = Coin() ? Point() : null,
        Point = Point(),
        Tree = Maybe(() => Tree(3)),
        Doubles = Maybe(() => List(Real).ToArray()),
        Texts = Maybe(() => List(() => Maybe(Text))),
        Points = Points(),
        Numbers = Coin() ? default : [.. List(() => (int)Number())],
        ImmutableBytes = Coin() ? default : [.. Bytes()],
        Commands = Maybe(() => List(() => Maybe(Bytes))),
        ByText = Maybe(() => Dictionary(Text, () => (int)Number())),
        ByDay = Maybe(() => Dictionary(Day, () => Maybe(Text))),
        ByNumber = Maybe(() => Dictionary(Number, () => Maybe(() => List(() => (int)Number())))),
        Sorted = Maybe(() => new SortedDictionary<int, Point>(Dictionary(() => (int)Number(), Point))),
        Nested = Maybe(() => Dictionary(() => (byte)Number(), () => Dictionary(Text, () => (float)Real()))),
        Ballot = Coin() ? ((int)Number(), Maybe(Text)) : null,
        Pair = Maybe(() => Tuple.Create(Point(), KeyValuePair.Create(Text(), Bytes()))),
        Seen = Maybe(() => Set(() => Maybe(Text))),
        SeenBytes = Maybe(() => Set(() => (byte)Number())),
        Ballots = Maybe(() => new SortedSet<(long, DayOfWeek)>(List(() => (Number(), Day())))),
        Shares = Maybe(() => List(Real).ToImmutableSortedSet()),
        Waiting = Maybe(() => new Queue<Command?>(List(() => Maybe(() => Command(1))))),
        Log = Maybe(() => List(() => Command(2)).ToImmutableList()),
        Query = Maybe(() => List(Number).Where(long.IsOddInteger)),
        ByTuple = Maybe(() => Dictionary(() => (Number(), Point()), () => Command(0))),
        ById = Maybe(() => Dictionary<Guid, ISet<Point>>(() => new Guid(Bytes(16)), () => Set(Point)).ToImmutableSortedDictionary()),
    };

    private Command Command(int depth) => _random.Next(depth == 0 ? 3 : 4) switch
    {
        0 => new Command.Nothing(),
        1 => new Command.Get(Text()),
        2 => new Command.Put(Text(), (int)Number()),
        _ => new Command.Batch(List(() => Command(depth - 1))),
    };

    // Later items fill the gaps of removed ones, so the order is not that of the additions.
    private HashSet<T> Set<T>(Func<T> make)
    {
        var set = List(make).ToHashSet();
        set.RemoveWhere(_ => Coin());
        set.UnionWith(List(make));
        return set;
    }

    private IReadOnlyList<Point>? Points() => _random.Next(4) switch
    {
        0 => null,
        1 => List(Point),
        2 => List(Point).ToArray(),
        _ => List(Point).ToImmutableArray(),
    };

    private bool Coin() => _random.Next(2) == 0;

    private T? Maybe<T>(Func<T> make)
        where T : class => _random.Next(4) == 0 ? null : make();

    private long Number() => _random.Next(5) switch
    {
        0 => _random.Next(3) - 1,
        1 => long.MaxValue,
        2 => long.MinValue,
        3 => _random.Next(),
        _ => _random.NextInt64(long.MinValue, long.MaxValue),
    };

    private double Real() => Coin() ? UnusualDoubles[_random.Next(UnusualDoubles.Length)] : BitConverter.Int64BitsToDouble(Number());

    private decimal Money() => Coin() ? UnusualDecimals[_random.Next(UnusualDecimals.Length)] : (decimal)Number() / 1000;

    private DayOfWeek Day() => (DayOfWeek)_random.Next(-2, 10);

    private string Text() => Coin()
        ? UnusualTexts[_random.Next(UnusualTexts.Length)]
        : string.Concat(List(() => UnusualTexts[_random.Next(UnusualTexts.Length)] + (char)_random.Next(0xD800)));

    private byte[] Bytes() => Bytes(_random.Next(20));

    private byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        _random.NextBytes(bytes);
        return bytes;
    }

    private Point Point() => new((int)Number(), Maybe(Text));

    private Tree Tree(int depth) => new((int)Number(), depth == 0 ? [] : List(() => Tree(depth - 1)));

    private List<T> List<T>(Func<T> make) => [.. Enumerable.Range(0, _random.Next(5)).Select(_ => make())];

    private Dictionary<TKey, TValue> Dictionary<TKey, TValue>(Func<TKey> key, Func<TValue> value)
        where TKey : notnull
    {
        var entries = new Dictionary<TKey, TValue>();
        for (int i = _random.Next(6); i > 0; i--)
            entries[key()] = value();
        return entries;
    }
}
