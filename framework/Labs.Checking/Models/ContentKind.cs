using System.Collections;
using System.Collections.Immutable;

namespace Labs.Checking.Models;

/// <summary>The notation in which <see cref="ContentText"/> writes the values of a type.</summary>
/// <remarks>The checker compares a model's states and results by these texts, so the kind also decides what is equal: for example, whether
/// the order of items matters. History files store the texts, so moving a type to another kind can change their verdicts.</remarks>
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

    /// <summary>A collection whose order matters: <c>[2, 1]</c>.</summary>
    List,

    /// <summary>A set or dictionary, whose order doesn't matter, so its items are sorted by their texts: <c>{1, 2}</c>.</summary>
    Set,

    /// <summary>A sorted collection, which is written as a set if its keys are simple and ascending, and otherwise as a list.</summary>
    Sorted,
}

/// <summary>Classifies a type by its <see cref="ContentKind"/>.</summary>
internal static class ContentKinds
{
    private static readonly Type[] SetTypes =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly Type[] SortedTypes =
    [
        typeof(SortedSet<>), typeof(SortedList<,>), typeof(SortedDictionary<,>), typeof(ImmutableSortedSet<>),
        typeof(ImmutableSortedDictionary<,>),
    ];

    // family.Is(...) tests whether the type is, extends or implements any of the given types, ignoring type arguments. The order of the
    // tests matters: a string is also an IEnumerable, and a SortedSet also an ISet.
    public static ContentKind Of(TypeFamily family)
    {
        // A library type is one of .NET's own, from the System namespaces.
        bool isLibrary = TypeOrigin.IsLibrary(family.Type);
        if (family.Type.IsArray) return ContentKind.List;
        if (family.Is(typeof(string), typeof(bool), typeof(Enum))) return ContentKind.Simple;
        // Numbers, times, Guid and the like. A formattable type from outside .NET is compared by its fields, and not by its ToString.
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
