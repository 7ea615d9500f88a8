namespace Labs.Testing;

/// <summary>Gives each arrival, turn and step one row, although several finders may tell of it, each because of other fields.</summary>
internal static class RowMerge
{
    /// <summary>Merges facts that are in the order of their relevance. A row has the place and the kind of its first fact.</summary>
    public static List<Evidence> Of(IEnumerable<Evidence> facts) => [.. facts.GroupBy(SubjectOf, (_, alike) => Merge([.. alike]))];

    private static object SubjectOf(Evidence fact)
    {
        if (fact.Step is { } step)
            return step;
        if (fact.IsOfTurn || fact.Input is not null)
            return (fact.Node, fact.At, fact.Input?.Id);
        return fact.Kind switch
        {
            FactKind.Output => (FactKind.Output, fact.Event.Id),
            FactKind.StallingException or FactKind.CaughtException => (FactKind.CaughtException, fact.Event.Id),
            _ => fact,
        };
    }

    private static Evidence Merge(List<Evidence> alike)
    {
        var first = alike[0];
        var parts = alike.FindAll(fact => fact == first || fact.Relevance != Relevance.Aside);
        // A turn's text has the whole message.
        var teller = parts.Find(fact => fact.IsOfTurn) ?? first;
        var (details, told) = DetailsOf(parts);
        var changes = parts.SelectMany(fact => fact.Changes).Where(change => !told.Contains(change.Path));
        var row = teller with
        {
            Kind = first.Kind,
            Relevance = first.Relevance,
            IsCause = parts.Exists(fact => fact.IsCause),
            IsCited = parts.Exists(fact => fact.IsCited),
            Sequel = parts.Find(fact => fact.Sequel.Length > 0)?.Sequel ?? "",
            Details = [.. details.Distinct()],
            Reads = parts.Find(fact => fact.Reads is not null)?.Reads,
            Changes = [.. changes.DistinctBy(change => change.Path)],
            Paths = [.. parts.SelectMany(fact => fact.Paths).Distinct()],
        };
        // A line below a list of changes reads as the one that has made them.
        bool listsChanges = row is { IsOfTurn: true, Source: not null, Details: [], Changes: [_, ..] };
        return listsChanges ? row with { Source = row.Changes[0].Line } : row;
    }

    // Returns the details, and the paths whose changes they tell.
    private static (List<string> Details, HashSet<int> Told) DetailsOf(List<Evidence> parts)
    {
        List<string> details = [];
        HashSet<int> told = [];
        foreach (var fact in parts.Where(fact => fact.Details.Count > 0))
        {
            var paths = fact.Paths.Except(fact.Changes.Select(change => change.Path)).ToList();
            if (paths.Count == 0 || !told.IsSupersetOf(paths))
                details.AddRange(fact.Details);
            told.UnionWith(paths);
        }

        return (details, told);
    }
}
