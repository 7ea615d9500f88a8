namespace Labs.Wire;

/// <summary>A kind of an abstract record: a record of the same assembly that derives from it at any depth, and isn't abstract.</summary>
internal sealed class RecordKind
{
    private RecordKind(TypeView type, TypeView record)
    {
        Type = type;
        string[] path = PathOf(type, record);
        Name = string.Join(".", path);

        string[] ofRecord = PathOf(record);
        var own = path.SkipWhile((name, i) => i < path.Length - 1 && name == ofRecord.ElementAtOrDefault(i));
        ShownName = string.Join(".", own.Prepend(SourceName.Declared(record)).Select(name => name.Split('`')[0]));
    }

    public TypeView Type { get; }

    /// <summary>The name in the bytes. It doesn't depend on the other kinds, so a disk outlasts changes to them.</summary>
    public string Name { get; }

    /// <summary>The name in descriptions, such as <c>Command.Put</c>. Reports may leave out a record's name, unless it has a dot.</summary>
    public string ShownName { get; }

    /// <summary>Finds the kinds of an abstract record, sorted by name.</summary>
    /// <param name="report">Takes each problem, and the source of the type that has it.</param>
    public static List<RecordKind> Of(TypeView record, Action<string, object> report)
    {
        var kinds = new List<RecordKind>();
        foreach (var declared in Descendants(record).Where(type => !type.IsAbstract))
        {
            if (Close(declared, record, report) is not { } type)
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

    private static string[] PathOf(TypeView? type) => type is null ? [] : [.. PathOf(type.Outer), SourceName.Declared(type)];

    private static IEnumerable<TypeView> Descendants(TypeView type) => type.Derived.SelectMany(child => Descendants(child).Prepend(child));

    // Gives a declared record the type arguments with which it derives from the abstract one. Returns null if there are none.
    private static TypeView? Close(TypeView declared, TypeView record, Action<string, object> report)
    {
        var inference = new TypeInference(declared);
        bool derives = inference.Match(declared.Hierarchy.First(record.HasSameDefinition), record);
        if (!derives)
            return null;
        if (inference.Unknown is not { } open)
            return inference.Result();
        report(
            $"{declared} derives from {record}, but the receiver can't know its type parameter {open}; replace it with one record for each type that {open} stands for.",
            declared.Source);
        return null;
    }
}
