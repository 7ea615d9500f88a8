using System.Collections.Immutable;

namespace Labs.Wire.Tests;

/// <summary>A message with a member of every kind that can be sent.</summary>
internal sealed record Everything(
    bool Bool,
    char Char,
    byte Byte,
    sbyte SByte,
    short Short,
    ushort UShort,
    int Int,
    uint UInt,
    long Long,
    ulong ULong,
    Int128 Wide,
    UInt128 WideUnsigned,
    float Float,
    double Double,
    decimal Decimal,
    string? Text,
    DayOfWeek Enum,
    TimeSpan Time,
    Guid Guid,
    byte[]? Bytes,
    Memory<byte> Memory,
    ReadOnlyMemory<byte> ReadOnlyMemory)
{
    public int? MaybeInt { get; init; }

    public Point? MaybePoint { get; init; }

    public Point Point { get; init; }

    public Tree? Tree { get; set; }

    public double[]? Doubles { get; init; }

    public List<string?>? Texts { get; init; }

    public IReadOnlyList<Point>? Points { get; init; }

    public ImmutableArray<int> Numbers { get; init; }

    public ImmutableArray<byte> ImmutableBytes { get; init; }

    public List<byte[]?>? Commands { get; init; }

    public Dictionary<string, int>? ByText { get; init; }

    public Dictionary<DayOfWeek, string?>? ByDay { get; init; }

    public IReadOnlyDictionary<long, List<int>?>? ByNumber { get; init; }

    public SortedDictionary<int, Point>? Sorted { get; init; }

    public Dictionary<byte, Dictionary<string, float>>? Nested { get; init; }

    public (int Round, string? Server)? Ballot { get; init; }

    public Tuple<Point, KeyValuePair<string, byte[]>>? Pair { get; init; }

    public HashSet<string?>? Seen { get; init; }

    public IReadOnlySet<byte>? SeenBytes { get; init; }

    public SortedSet<(long, DayOfWeek)>? Ballots { get; init; }

    public ImmutableSortedSet<double>? Shares { get; init; }

    public Queue<Command?>? Waiting { get; init; }

    public ImmutableList<Command>? Log { get; init; }

    public IEnumerable<long>? Query { get; init; }

    public IDictionary<(long, Point), Command>? ByTuple { get; init; }

    public ImmutableSortedDictionary<Guid, ISet<Point>>? ById { get; init; }
}
