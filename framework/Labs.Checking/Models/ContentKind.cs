using System.Collections;
using System.Collections.Immutable;

namespace Labs.Checking.Models;

/// <summary>The ways in which content is written.</summary>
internal enum ContentKind
{
    /// <summary>A string, number, enum or the like: <c>"a"</c>, <c>1.5</c>, <c>true</c>.</summary>
    Simple,

    /// <summary>Any other class or struct: <c>Point(1, 2)</c>.</summary>
    Record,

    /// <summary>A tuple: <c>(1, 2)</c>.</summary>
    Tuple,

    /// <summary>An entry of a dictionary: <c>"a": 1</c>.</summary>
    Pair,

    /// <summary>A <c>Memory</c> or <c>ReadOnlyMemory</c>, which is written as a list.</summary>
    Memory,

    /// <summary>A collection whose order counts: <c>[2, 1]</c>.</summary>
    List,

    /// <summary>A set or dictionary, whose order doesn't count: <c>{1, 2}</c>.</summary>
    Set,

    /// <summary>A sorted collection, which is written as a set if its keys are simple and ascending, and otherwise as a list.</summary>
    Sorted,
}

/// <summary>Decides in which way a type is written.</summary>
internal static class ContentKinds
{
    private static readonly Type[] SetTypes =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly Type[] SortedTypes =
    [
        typeof(SortedSet<>), typeof(SortedList<,>), typeof(SortedDictionary<,>), typeof(ImmutableSortedSet<>),
        typeof(ImmutableSortedDictionary<,>),
    ];

    // The first rule that fits decides. For example, a string is also a list, and a SortedSet also a set.
    public static ContentKind Of(TypeFamily family)
    {
        bool isLibrary = TypeOrigin.IsLibrary(family.Type);
        if (family.Type.IsArray) return ContentKind.List;
        if (family.Is(typeof(string), typeof(bool), typeof(Enum))) return ContentKind.Simple;
        if (isLibrary && family.Is(typeof(IFormattable))) return ContentKind.Simple;
        if (isLibrary && family.Name is nameof(ValueTuple) or nameof(Tuple)) return ContentKind.Tuple;
        if (family.Is(typeof(KeyValuePair<,>))) return ContentKind.Pair;
        if (family.Is(typeof(Memory<>), typeof(ReadOnlyMemory<>))) return ContentKind.Memory;
        if (family.Is(SortedTypes)) return ContentKind.Sorted;
        if (family.Is(SetTypes) && !family.Is(typeof(OrderedDictionary<,>))) return ContentKind.Set;
        return family.Is(typeof(IEnumerable)) ? ContentKind.List : ContentKind.Record;
    }

    public static bool IsCollection(this ContentKind kind) =>
        kind is ContentKind.List or ContentKind.Set or ContentKind.Sorted or ContentKind.Memory;
}
