namespace Labs.Simulation;

/// <summary>One read or write by a submission's code.</summary>
/// <param name="Member">The name of the field, or the key of the item; null if the use is about a whole collection.</param>
/// <param name="File">The file of a write; null for a read.</param>
internal readonly record struct FieldUse(UseKind Kind, object Owner, object? Member, string? File, int Line)
{
    /// <summary>The number that the trace gave to the next event.</summary>
    public int NextEvent { get; init; }

    /// <summary>The name of the used path inside that of the owner; null if there is none, or if only the submission's code could
    /// describe the key.</summary>
    public string? PartName => Kind switch
    {
        UseKind.ReadsField or UseKind.WritesField => (string?)Member,
        UseKind.ReadsItem when Member is not null && FieldText.IsScalar(Member.GetType()) => FieldText.OfKey(Member),
        _ => null,
    };
}

/// <summary>The ways in which code uses a field or a collection.</summary>
internal enum UseKind
{
    ReadsField,
    ReadsItem,
    ReadsCount,
    WritesField,
    WritesItems,
}
