namespace Labs.Wire;

/// <summary>Checks that a type in a message can be a dictionary's key or a set's item: the receiver's copy of the collection must find and
/// sort the keys as the sender's did.</summary>
/// <remarks>
/// <para>The receiver gets copies of the keys, and no comparer. So the key of a hashed collection must be compared by value: a
/// <c>byte[]</c>, or a record that contains a list, would never equal its copy. And the key of a sorted collection must have a default
/// order.</para>
/// <para>Each rule is a recursive search for the part of the key's type that is to blame. The analyzer runs these rules too, at compile
/// time, so they work on a <see cref="TypeView"/>, and may use only .NET Standard 2.0.</para>
/// </remarks>
internal sealed class KeyRules
{
    // A generic record can contain itself with ever longer type arguments. So the search stops descending after this many types, or at a
    // type with an absurdly long name (IsHuge). What it hasn't examined is accepted.
    private const int TypesMax = 256;

    private readonly HashSet<TypeView> _seen = [];

    private KeyRules()
    {
    }

    /// <summary>Returns why a collection can't have such keys; null if it can, or if it is neither hashed nor sorted.</summary>
    /// <remarks>The text is the rest of a sentence that the caller begins with the member's name.</remarks>
    public static string? ProblemOf(WireForm collection, TypeView key)
    {
        string keys = WireForms.IsDictionary(collection) ? "keys" : "set items";
        if (collection is WireForm.HashSet or WireForm.Dictionary && new KeyRules().FindPartComparedByReference(key) is { } part)
            return $"has {keys} of type {key}, but {SourceName.WithArticle(part)} is compared by reference, so a copy would never equal its original; "
                + "use numbers, strings, or tuples and records of these, or send the items in a List";
        if (!WireForms.IsSorted(collection) || FindPartWithoutOrder(key, isBoxed: false) is not { } unordered)
            return null;
        string fix = unordered.IsRecord ? $"let {unordered} implement IComparable<{unordered}>" : "use a tuple such as (int, string)";
        return $"sorts {keys} of type {key}, but {SourceName.WithArticle(unordered)} has no order of its own, and a comparer is not sent; "
            + $"{fix}, or send the items in a List";
    }

    // Whether the default comparer can sort the record. The non-generic IComparable is always enough. IComparable<T> is enough only if the
    // record is a T, and is not compared as a plain object (isBoxed).
    private static bool IsComparable(TypeView record, bool isBoxed) => record.Interfaces.Any(contract =>
        contract.Id == "System.IComparable"
        || (!isBoxed && contract.Id == "System.IComparable`1"
            && record.Hierarchy.Concat(record.Interfaces).Contains(contract.Arguments[0])));

    // Lists the types of the members that the compiler-generated Equals compares. For an abstract record, these are the members of all its
    // kinds (concrete derived records). A hand-written Equals is trusted, so its record's members are left out, including inherited ones.
    private static IEnumerable<TypeView> TypesComparedByEquals(TypeView record)
    {
        // RecordKind and RecordRules are used only to list kinds and members. Their complaints are ignored, as TypeCheck reports them.
        var kinds = record.IsAbstract ? RecordKind.Of(record, Ignore).Select(kind => kind.Type) : [record];
        return
            // Hierarchy is the kind itself, and then its base records, nearest first.
            from kind in kinds
            let withGeneratedEquals = kind.Hierarchy.TakeWhile(level => !level.HasOwnEquals)
            from member in new RecordRules(kind, Ignore).Members
            where withGeneratedEquals.Contains(member.DeclaringType)
            select member.Type;

        static void Ignore(string problem, object source)
        {
        }
    }

    // Returns the first collection or block of bytes that takes part in the type's equality; null if there is none.
    private TypeView? FindPartComparedByReference(TypeView type)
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
            WireForm.Record => TypesComparedByEquals(type),
            _ => [],
        };
        return parts.Select(FindPartComparedByReference).FirstOrDefault(found => found is not null);
    }

    // Returns the type to blame if the default comparer can't sort this type; null if it can. isBoxed says that the value is compared as a
    // plain object.
    private static TypeView? FindPartWithoutOrder(TypeView type, bool isBoxed)
    {
        var form = WireForms.Of(type);
        // Collections, blocks of bytes and KeyValuePairs have no order.
        if (WireForms.HasItems(form) || type.Id == WireForms.PairId)
            return type;
        if (form == WireForm.Record)
            return IsComparable(type, isBoxed) ? null : type;
        if (form is not (WireForm.Nullable or WireForm.Tuple))
            return null;

        // A nullable or a tuple has an order if its items do. But unlike ValueTuple, the class System.Tuple compares its items as objects,
        // so IComparable<T> doesn't help there. The Tuple is then blamed in place of its item, so that the advice is to use a value tuple.
        bool isClass = type.Category == TypeCategory.Class;
        bool areBoxed = form == WireForm.Nullable ? isBoxed : isClass;
        var unordered = type.Arguments.Select(item => FindPartWithoutOrder(item, areBoxed)).FirstOrDefault(found => found is not null);
        return isClass && unordered is not null ? type : unordered;
    }
}
