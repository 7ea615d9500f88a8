namespace Labs.Wire;

/// <summary>The rules for a dictionary's keys and a set's items: the receiver must find and sort their copies as the sender did.</summary>
internal sealed class KeyRules
{
    // A generic record can contain itself with ever longer type arguments.
    private const int TypesMax = 256;

    private readonly HashSet<TypeView> _seen = [];

    private KeyRules()
    {
    }

    /// <summary>Returns the end of a sentence that begins with the member's name; null if the collection can have such keys.</summary>
    public static string? ProblemOf(WireForm collection, TypeView key)
    {
        string keys = WireForms.IsDictionary(collection) ? "keys" : "set items";
        if (collection is WireForm.HashSet or WireForm.Dictionary && new KeyRules().ComparedByReference(key) is { } part)
            return $"has {keys} of type {key}, but {SourceName.WithArticle(part)} is compared by reference, so a copy would never equal its original; "
                + "use numbers, strings, or tuples and records of these, or send the items in a List";
        if (!WireForms.IsSorted(collection) || WithoutOrder(key, isBoxed: false) is not { } unordered)
            return null;
        string fix = unordered.IsRecord ? $"let {unordered} implement IComparable<{unordered}>" : "use a tuple such as (int, string)";
        return $"sorts {keys} of type {key}, but {SourceName.WithArticle(unordered)} has no order of its own, and a comparer is not sent; "
            + $"{fix}, or send the items in a List";
    }

    private static bool IsComparable(TypeView record, bool isBoxed) => record.Interfaces.Any(one =>
        one.Id == "System.IComparable"
        || (!isBoxed && one.Id == "System.IComparable`1" && record.Hierarchy.Concat(record.Interfaces).Contains(one.Arguments[0])));

    // The problems of the records themselves are reported where their members are checked.
    private static IEnumerable<TypeView> ComparedParts(TypeView record)
    {
        var kinds = record.IsAbstract ? RecordKind.Of(record, Ignore).Select(kind => kind.Type) : [record];
        return
            from kind in kinds
            let generated = kind.Hierarchy.TakeWhile(level => !level.HasOwnEquals)
            from member in new RecordRules(kind, Ignore).Members
            where generated.Contains(member.Owner)
            select member.Type;

        static void Ignore(string problem, object source)
        {
        }
    }

    private TypeView? ComparedByReference(TypeView type)
    {
        if (_seen.Count > TypesMax || type.IsHuge || _seen.Contains(type))
            return null;
        _seen.Add(type);
        var form = WireForms.Of(type);
        if (WireForms.HasItems(form))
            return type;
        var parts = form switch
        {
            WireForm.Nullable or WireForm.Tuple => type.Arguments,
            WireForm.Record => ComparedParts(type),
            _ => [],
        };
        return parts.Select(ComparedByReference).FirstOrDefault(found => found is not null);
    }

    private static TypeView? WithoutOrder(TypeView type, bool isBoxed)
    {
        var form = WireForms.Of(type);
        if (WireForms.HasItems(form) || type.Id == WireForms.PairId)
            return type;
        if (form == WireForm.Record)
            return IsComparable(type, isBoxed) ? null : type;
        if (form is not (WireForm.Nullable or WireForm.Tuple))
            return null;

        // The class Tuple compares its items as objects, so IComparable<T> doesn't help there.
        bool isClass = type.Sort == TypeSort.Class;
        bool areBoxed = form == WireForm.Nullable ? isBoxed : isClass;
        var unordered = type.Arguments.Select(item => WithoutOrder(item, areBoxed)).FirstOrDefault(found => found is not null);
        return isClass && unordered is not null ? type : unordered;
    }
}
