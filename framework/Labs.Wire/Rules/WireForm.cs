namespace Labs.Wire;

/// <summary>The ways in which a value in a message can be encoded. <see cref="WireForms.Of"/> maps each type to its form.</summary>
/// <remarks>A collection's form is named after the class that the receiver gets: an <c>IReadOnlyList</c> has the form <see cref="List"/>.
/// Error messages print these names as the names of classes, so they must keep matching.</remarks>
internal enum WireForm
{
    /// <summary>The type can't be encoded.</summary>
    None,
    Boolean,
    Character,
    Integer,

    /// <summary><c>Int128</c> or <c>UInt128</c>.</summary>
    WideInteger,

    /// <summary><c>float</c> or <c>double</c>.</summary>
    Real,
    Decimal,
    Text,

    /// <summary><c>TimeSpan</c>.</summary>
    Time,

    /// <summary><c>Guid</c>.</summary>
    Identifier,

    /// <summary><c>Memory&lt;byte&gt;</c>. A <c>byte[]</c> has the form <see cref="Array"/>.</summary>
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

    /// <summary>A value tuple, a <c>System.Tuple</c> or a <c>KeyValuePair</c>.</summary>
    Tuple,
    Record,
}
