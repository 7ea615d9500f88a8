namespace Labs.Wire;

/// <summary>Words the part of an error that tells a student why a type can't be in a message, and what to write instead.</summary>
/// <remarks>
/// <para>The methods return fragments of sentences, which the callers put together. For example: "Put.At is a DateTime", followed by ",
/// which can't be serialized; send a TimeSpan or a long instead". The caller adds the final period. In a string, a <see cref="TypeView"/>
/// prints as in C# source code.</para>
/// <para>A type is recognized by its <see cref="TypeView.Id"/> (namespace and metadata name), because this code also runs in the compiler's
/// analyzer, which has no <c>Type</c> objects for a student's code. <see cref="WireForms"/> decides which types are refused.</para>
/// </remarks>
internal static class SuggestedFix
{
    private const string Generic = "System.Collections.Generic.";
    private const string GroupingId = "System.Linq.IGrouping`2";
    private const string AbstractRecordAdvice = "if the value can have several types, derive them from one abstract record";

    /// <summary>Returns what follows a refused type's name in an error: <c>, which can't be serialized; send ... instead</c>.</summary>
    public static string For(TypeView type) =>
        ReasonAndFix(type) is var reason && reason[0] == ';' ? $", which can't be serialized{reason}" : reason;

    /// <summary>Says what to do with a message or a saved state that isn't a record.</summary>
    public static string ForMessage(TypeView type) =>
        type is { Id: "System.Object" } or { Category: TypeCategory.Interface, IsFromBaseLibrary: false }
            ? $"Use the type of your record instead; {AbstractRecordAdvice}"
        : type.IsFromBaseLibrary || type.Category is TypeCategory.Array or TypeCategory.Enum ? "Make it a member of a 'sealed record'"
        : $"Declare it as '{RecordKeywordsFor(type)}'";

    /// <summary>Says how to turn a field into a property that the same code can still assign.</summary>
    public static string ForField(bool isReadOnly) =>
        isReadOnly ? "remove 'readonly', and add '{ get; init; }' to it" : "add '{ get; set; }' to it";

    /// <summary>Says how to give a property a public setter that the same code can still use.</summary>
    public static string ForSetter(bool hasSetter) => hasSetter ? "make its setter public" : "write '{ get; init; }'";

    /// <summary>Returns the type of a collection's elements, which is a <c>KeyValuePair</c> for a dictionary; null if it has
    /// none.</summary>
    public static TypeView? ElementOf(TypeView type) =>
        type is { Category: TypeCategory.Array } or { Id: "System.Memory`1" or "System.ReadOnlyMemory`1" }
            ? type.Arguments[0]
            : type.FindSupertype(Generic + "IEnumerable`1")?.Arguments[0];

    /// <summary>Chooses the supported collection that behaves most like a refused one, and keeps its order.</summary>
    public static WireForm ReplacementOf(TypeView collection, TypeView element)
    {
        // A builder, such as ImmutableSortedSet<T>.Builder, has "Sorted" only in the name of its enclosing type.
        bool isSorted = collection.Hierarchy.Any(level =>
            level.IsFromBaseLibrary && (level.Outer ?? level).MetadataName.Contains("Sorted"));
        // An OrderedDictionary, recognized by also being an IList, doesn't count as a dictionary. It is replaced with a List, because a
        // Dictionary would lose its order after a removal.
        bool isDictionary = collection.FindSupertype(Generic + "IReadOnlyDictionary`2") is not null
            && collection.FindSupertype(Generic + "IList`1") is null;
        // A sequence of IGroupings, such as an ILookup, is replaced with a dictionary of lists.
        if ((isDictionary && element.Id == WireForms.PairId) || element.Id == GroupingId)
            return isSorted ? WireForm.SortedDictionary : WireForm.Dictionary;
        if (collection.FindSupertype(Generic + "ISet`1") is not null)
            return isSorted ? WireForm.SortedSet : WireForm.HashSet;
        return WireForm.List;
    }

    // The first character of the result tells For what it is:
    // - "; fix": only the fix, before which For puts the standard reason.
    // - ", reason; fix": the complete text.
    // The first matching case wins, and FindSupertype also matches the type itself. An array is refused only if it is multidimensional.
    private static string ReasonAndFix(TypeView type) => type.Category == TypeCategory.Array
        ? "; send an array of arrays instead"
        : type.Id switch
        {
            "System.Object" => $", so the receiver can't know its type; use the value's real type instead, or, {AbstractRecordAdvice}",
            "System.DateTime" or "System.DateTimeOffset" or "System.DateOnly" or "System.TimeOnly" => "; send a TimeSpan or a long instead",
            "System.IntPtr" or "System.UIntPtr" => "; send a long instead",
            "System.Half" => "; send a float instead",
            "System.Memory`1" or "System.ReadOnlyMemory`1" => $"; send {SourceName.WithArticle($"{type.Arguments[0]}[]")} instead",
            _ when type.FindSupertype("System.Delegate") is not null => ", which is code and can't be serialized; send its data instead",
            _ when IsTask(type) => "; await it and send its result instead",
            _ when type.FindSupertype("System.Exception") is not null => "; send its message as a string instead",
            _ when type.FindSupertype("System.Collections.IEnumerable") is not null => $"; send {DescribeReplacement(type)} instead",
            _ when type.IsFromBaseLibrary => "; send numbers, strings, bytes, lists or records of these instead",
            _ => Own(type),
        };

    private static bool IsTask(TypeView type) =>
        type.Id is "System.Threading.Tasks.ValueTask" or "System.Threading.Tasks.ValueTask`1"
        || type.FindSupertype("System.Threading.Tasks.Task") is not null;

    private static string DescribeReplacement(TypeView type)
    {
        if (ElementOf(type) is not { } element)
            return "an array or a List of a named type";
        if (type.FindSupertype(GroupingId) is { } group)
            return $"a tuple ({group.Arguments[0]}, List<{element}>)";
        // A WireForm is named after its collection class, so {form} prints, for example, SortedSet.
        return ReplacementOf(type, element) switch
        {
            WireForm.List => $"a List<{element}> or {SourceName.WithArticle($"{element}[]")}",
            var form when element.Id == GroupingId => $"a {form}<{element.Arguments[0]}, List<{element.Arguments[1]}>>",
            var form when WireForms.IsDictionary(form) => $"a {form}<{element.Arguments[0]}, {element.Arguments[1]}>",
            var form => $"a {form}<{element}>",
        };
    }

    // The reason and the fix for a student's own type, which was refused because it isn't a record.
    private static string Own(TypeView type) => type.Category switch
    {
        TypeCategory.Interface =>
            $", an interface, so the receiver can't know its type; use a record type instead, or, {AbstractRecordAdvice}",
        TypeCategory.Struct => ", a struct that isn't a record; declare it as 'record struct'",
        _ => $", a class that isn't a record; declare it as '{RecordKeywordsFor(type)}'",
    };

    // A record from which others derive can be sent only if it is abstract.
    private static string RecordKeywordsFor(TypeView type) =>
        type.IsAbstract || type.Derived.Any() ? "abstract record" : "sealed record";
}
