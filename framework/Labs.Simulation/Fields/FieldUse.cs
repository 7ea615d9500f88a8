namespace Labs.Simulation;

/// <summary>One read or write of a field or collection, as reported by the hooks that Labs inserts into a submission's code.</summary>
/// <remarks>Failure reports use the reads to find what an action depended on, and the writes to name the line behind a change.</remarks>
/// <param name="Owner">The object that has the field, or the collection.</param>
/// <param name="Member">The field's name, or the item's key or index; null if the use concerns a whole collection.</param>
/// <param name="File">The source file of a write; null for a read.</param>
/// <param name="Line">The line of a write; 0 if it is unknown.</param>
internal readonly record struct FieldUse(UseKind Kind, object Owner, object? Member, string? File, int Line)
{
    /// <summary>The number of the next trace event, which places the use in the trace.</summary>
    public int NextEvent { get; init; }

    /// <summary>For an assignment, the value that the field had until then.</summary>
    public object? Overwritten { get; init; }

    /// <summary>The <see cref="FieldPath.Name"/> of the field or item, such as <c>_term</c> or <c>[2]</c>. It is null for a whole
    /// collection, and for a key that is not a scalar, because formatting such a key could run the submission's code.</summary>
    public string? PartName => Kind switch
    {
        UseKind.ReadsField or UseKind.WritesField or UseKind.InitializesField => (string?)Member,
        UseKind.ReadsItem when Member is not null && FieldText.IsScalar(Member.GetType()) => FieldText.OfKey(Member),
        _ => null,
    };

    /// <summary>Whether the field had this scalar, or this null, just before the assignment.</summary>
    /// <remarks>Other values are not compared, because that could run the submission's code.</remarks>
    public bool Overwrites(FieldValue? value) => Overwritten is null
        ? value is { Source: null, Text: ValueText.Null }
        : FieldText.IsScalar(Overwritten.GetType()) && Overwritten.Equals(value?.Source);
}

/// <summary>The ways in which code uses a field or a collection.</summary>
internal enum UseKind
{
    ReadsField,
    ReadsItem,
    ReadsCount,
    WritesField,

    /// <summary>Sets a field in a constructor.</summary>
    InitializesField,

    /// <summary>Takes a field's address, through which a line may change the field, or a part of it.</summary>
    MayWriteField,

    /// <summary>Adds, replaces or removes items. Which items is not recorded.</summary>
    WritesItems,
}
