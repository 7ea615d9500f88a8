namespace Labs.Wire;

/// <summary>The ways in which a value is encoded. The form of a collection is named after the class of its copy.</summary>
internal enum WireForm
{
    /// <summary>The type can't be encoded.</summary>
    None,
    Boolean,
    Character,
    Integer,
    WideInteger,
    Real,
    Decimal,
    Text,
    Time,
    Identifier,
    Bytes,
    ReadOnlyBytes,
    Enumeration,
    Nullable,
    Array,
    List,
    ImmutableArray,
    ImmutableList,
    Queue,
    HashSet,
    SortedSet,
    ImmutableSortedSet,
    Dictionary,
    SortedDictionary,
    ImmutableSortedDictionary,
    Tuple,
    Record,
}
