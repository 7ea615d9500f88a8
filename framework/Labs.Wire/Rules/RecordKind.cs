namespace Labs.Wire;

/// <summary>A <i>kind</i> of an abstract record: a concrete record in the same assembly that derives from it, directly or
/// indirectly.</summary>
/// <remarks>
/// <para>If a message's member is declared as an abstract <c>Command</c>, the receiver must learn whether the value is a <c>Put</c> or a
/// <c>Get</c>. So the kind's <see cref="Name"/> is sent with the value. Saved states contain these names too, so a change to the naming
/// would make existing disks unreadable.</para>
/// <para>Throughout this class, the parameter <c>record</c> is the abstract record.</para>
/// </remarks>
internal sealed class RecordKind
{
    private RecordKind(TypeView type, TypeView record)
    {
        Type = type;
        string[] path = PathOf(type, record);
        Name = string.Join(".", path);

        // The shown name is the abstract record's name, followed by the kind's path without the prefix that the two paths share. So Put and
        // Command.Put are both shown as Command.Put. The kind's own name always stays, and a generic suffix such as `1 is dropped.
        string[] recordPath = PathOf(record);
        var relativePath = path.SkipWhile((name, i) => i < path.Length - 1 && name == recordPath.ElementAtOrDefault(i));
        ShownName = string.Join(".", relativePath.Prepend(SourceName.Declared(record)).Select(name => name.Split('`')[0]));
    }

    public TypeView Type { get; }

    /// <summary>The name that is sent and saved, such as <c>Put</c>, or <c>Command.Put</c> if the record is nested in
    /// <c>Command</c>.</summary>
    /// <remarks>It begins with the namespace only if the abstract record is in another namespace. It doesn't depend on the other kinds, so
    /// a saved state stays readable when they change.</remarks>
    public string Name { get; }

    /// <summary>The name in traces and reports, such as <c>Command.Put</c>, whether or not <c>Put</c> is nested in
    /// <c>Command</c>.</summary>
    /// <remarks>It must contain a dot. Reports recognize a kind by the dot, and keep its name where they leave out other records'
    /// names.</remarks>
    public string ShownName { get; }

    /// <summary>Finds the kinds of an abstract record, sorted by name.</summary>
    /// <param name="report">Receives each problem, and the reflection object or compiler symbol of the derived record that has it. That
    /// record is left out of the result.</param>
    public static List<RecordKind> Of(TypeView record, Action<string, object> report)
    {
        var kinds = new List<RecordKind>();
        foreach (var declared in Descendants(record).Where(type => !type.IsAbstract))
        {
            if (CloseGeneric(declared, record, report) is not { } type)
                continue;
            var kind = new RecordKind(type, record);
            if (kinds.Exists(other => other.Name == kind.Name))
                report(
                    $"{record} has two derived records named {kind.Name}, so the receiver can't tell them apart; rename one.",
                    declared.Source);
            else
                kinds.Add(kind);
        }

        return [.. kinds.OrderBy(kind => kind.Name, StringComparer.Ordinal)];
    }

    /// <summary>Returns the <see cref="Name"/> that a type has as a kind of an abstract record.</summary>
    public static string NameOf(TypeView type, TypeView record) => string.Join(".", PathOf(type, record));

    private static string[] PathOf(TypeView type, TypeView record)
    {
        bool needsNamespace = type.Namespace != record.Namespace && type.Namespace.Length > 0;
        return needsNamespace ? [type.Namespace, .. PathOf(type)] : PathOf(type);
    }

    // Lists the names of the enclosing types, outermost first, and then the type's own name. SourceName.Declared gives a metadata name,
    // such as Ok`1, without the prefix that the compiler adds to a 'file' type.
    private static string[] PathOf(TypeView? type) => type is null ? [] : [.. PathOf(type.Outer), SourceName.Declared(type)];

    // Generic records are listed as their definitions, such as Ok<T>, whichever type arguments they give to their base.
    private static IEnumerable<TypeView> Descendants(TypeView type) => type.Derived.SelectMany(child => Descendants(child).Prepend(child));

    // Fills in the type arguments with which a record derives from the abstract one: for Result<int>, Ok<T> : Result<T> becomes Ok<int>. A
    // non-generic record that fits is returned unchanged. Returns null in two cases:
    // - No arguments fit, as for a record that derives from Result<string>, or whose 'where' clause excludes int. This is not an error.
    // - The abstract record leaves a type parameter undetermined, such as U in Pair<T, U> : Result<T>. This is reported.
    private static TypeView? CloseGeneric(TypeView declared, TypeView record, Action<string, object> report)
    {
        var inference = new TypeInference(declared);
        // Unify the base as the derived record declares it, Result<T>, with the actual abstract record, Result<int>.
        bool derives = inference.Match(declared.Hierarchy.First(record.HasSameDefinition), record);
        if (!derives)
            return null;
        if (inference.UnboundParameter is not { } open)
            return inference.Result();
        report(
            $"{declared} derives from {record}, but the receiver can't know its type parameter {open}; replace it with one record for each type that {open} stands for.",
            declared.Source);
        return null;
    }
}
