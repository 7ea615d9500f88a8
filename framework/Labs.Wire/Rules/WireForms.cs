namespace Labs.Wire;

// To allow another type in messages:
// 1. Add it to OfNamed below, with a new WireForm if none fits. The compiler's warning about unsupported types uses the same code, so it
//    needs no change.
// 2. For a collection, add a case to SequenceShape or DictionaryShape, and also to CollectionCopyCheck if it has a comparer. For any other
//    type, write a Shape (a serializer), and add it to ShapeBuilder.
// 3. If the type is a single value, such as a number, add it to Json/TranslatorBuilder.cs, and its expected JSON to LabCodecTests.
// 4. If SuggestedFix tells students to avoid the type, remove that advice, and its case in ShapeRulesTests.
// 5. Add the type to CodecAgreementTests. In the tests' folder Wire, add a member of the type to Everything, and sample values to
//    EverythingSource.
// 6. List the type in Labs.Framework/IRequest.cs, which students read, and in FORMAT.md.
/// <summary>Lists the types that a message can contain, and maps each to the way it is encoded, its <see cref="WireForm"/>.</summary>
internal static class WireForms
{
    /// <summary>The <see cref="TypeView.Id"/> of <c>KeyValuePair</c>, the type of a dictionary's entries.</summary>
    public const string PairId = Generic + "KeyValuePair`2";

    /// <summary>The number of items that a .NET tuple holds directly, and so the index of <c>TRest</c>, the nested tuple with the
    /// others.</summary>
    public const int TupleRest = 7;

    private const string Generic = "System.Collections.Generic.";
    private const string Immutable = "System.Collections.Immutable.";

    /// <summary>Returns how a type is encoded, or <see cref="WireForm.None"/> if it can't be. Its elements and members are not
    /// checked.</summary>
    public static WireForm Of(TypeView type) => type.Category switch
    {
        TypeCategory.Array => type.Rank == 1 ? WireForm.Array : WireForm.None,
        TypeCategory.Enum => WireForm.Enumeration,
        _ => OfNamed(type),
    };

    public static bool IsSequence(WireForm form) => form is WireForm.Array or WireForm.List or WireForm.ImmutableArray
        or WireForm.ImmutableList or WireForm.Queue or WireForm.HashSet or WireForm.SortedSet or WireForm.ImmutableSortedSet;

    public static bool IsDictionary(WireForm form) =>
        form is WireForm.Dictionary or WireForm.SortedDictionary or WireForm.ImmutableSortedDictionary;

    public static bool IsSorted(WireForm form) =>
        form is WireForm.SortedSet or WireForm.ImmutableSortedSet or WireForm.SortedDictionary or WireForm.ImmutableSortedDictionary;

    /// <summary>Whether it is the form of a collection or of bytes.</summary>
    public static bool HasItems(WireForm form) =>
        IsSequence(form) || IsDictionary(form) || form is WireForm.Bytes or WireForm.ReadOnlyBytes;

    /// <summary>Whether the bytes of a dictionary with this declared type may repeat a key.</summary>
    /// <remarks>Releases up to 1.20.0 saved these dictionaries whatever their comparer was, and that comparer may have told apart keys that
    /// are equal in the copy. Such data must still open.</remarks>
    public static bool MayRepeatKeys(TypeView dictionary) =>
        dictionary.Id is Generic + "Dictionary`2" or Generic + "IReadOnlyDictionary`2" or Generic + "SortedDictionary`2"
        && Of(dictionary.Arguments[0]) is WireForm.Text or WireForm.Enumeration or WireForm.Integer or WireForm.WideInteger;

    // An Id is the namespace and the metadata name, in which `1 gives the number of type parameters.
    private static WireForm OfNamed(TypeView type) => type.Id switch
    {
        "System.Boolean" => WireForm.Boolean,
        "System.Char" => WireForm.Character,
        "System.Byte" or "System.SByte" or "System.Int16" or "System.UInt16" => WireForm.Integer,
        "System.Int32" or "System.UInt32" or "System.Int64" or "System.UInt64" => WireForm.Integer,
        "System.Int128" or "System.UInt128" => WireForm.WideInteger,
        "System.Single" or "System.Double" => WireForm.Real,
        "System.Decimal" => WireForm.Decimal,
        "System.String" => WireForm.Text,
        "System.TimeSpan" => WireForm.Time,
        "System.Guid" => WireForm.Identifier,
        "System.Memory`1" when type.Arguments[0].Id == "System.Byte" => WireForm.Bytes,
        "System.ReadOnlyMemory`1" when type.Arguments[0].Id == "System.Byte" => WireForm.ReadOnlyBytes,
        "System.Nullable`1" => WireForm.Nullable,

        // These collections list their items in the same order in every process, so the same run always sends the same bytes.
        Generic + "List`1" or Generic + "IList`1" or Generic + "IReadOnlyList`1" => WireForm.List,
        Generic + "ICollection`1" or Generic + "IReadOnlyCollection`1" or Generic + "IEnumerable`1" => WireForm.List,
        Generic + "Queue`1" => WireForm.Queue,
        Generic + "HashSet`1" or Generic + "ISet`1" or Generic + "IReadOnlySet`1" => WireForm.HashSet,
        Generic + "SortedSet`1" => WireForm.SortedSet,
        Generic + "Dictionary`2" or Generic + "IDictionary`2" or Generic + "IReadOnlyDictionary`2" => WireForm.Dictionary,
        Generic + "SortedDictionary`2" => WireForm.SortedDictionary,
        Immutable + "ImmutableArray`1" => WireForm.ImmutableArray,
        Immutable + "ImmutableList`1" or Immutable + "IImmutableList`1" => WireForm.ImmutableList,
        Immutable + "ImmutableSortedSet`1" => WireForm.ImmutableSortedSet,
        Immutable + "ImmutableSortedDictionary`2" => WireForm.ImmutableSortedDictionary,

        PairId => WireForm.Tuple,
        _ when IsTuple(type, "System.ValueTuple`") || IsTuple(type, "System.Tuple`") => WireForm.Tuple,
        _ => type.IsRecord ? WireForm.Record : WireForm.None,
    };

    // Whether the type is a well-formed tuple of the family (ValueTuple or Tuple). If it has an eighth type argument, that must be a tuple
    // of the same family, so that its items can be flattened. Code that spells out ValueTuple<...> or Tuple<...> can put another type
    // there.
    private static bool IsTuple(TypeView type, string family) => type.Id.StartsWith(family, StringComparison.Ordinal)
        && (type.Arguments.Count <= TupleRest || IsTuple(type.Arguments[TupleRest], family));
}
