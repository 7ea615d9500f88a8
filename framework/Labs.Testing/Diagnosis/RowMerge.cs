namespace Labs.Testing;

/// <summary>Gives each arrival, turn and step one row, although several finders may describe it, each because of other fields.</summary>
/// <remarks>
/// <para>For example, one finder says <c>restarts after its crash at 1.000 s</c>. Another one describes that turn with
/// <see cref="TurnText"/>, as <c>restarts</c> and <c>_votedFor: 1 -> null</c>. The row has the second text, and that change.</para>
/// <para>A row takes its place, kind and relevance from its first fact. It takes its text, event and line from the first fact about a whole
/// turn, whose text has the whole message, or else from the first fact. It collects the details and the changes of all its facts, and has
/// the first sequel and the first reads. A later fact that is only an aside adds nothing.</para>
/// </remarks>
internal static class RowMerge
{
    /// <summary>Merges facts that are in the order of their relevance.</summary>
    public static List<Evidence> Of(IEnumerable<Evidence> facts) => [.. facts.GroupBy(SubjectOf, (_, alike) => Merge([.. alike]))];

    private static Subject SubjectOf(Evidence fact) => fact switch
    {
        { StepIndex: { } stepIndex } => new StepSubject(stepIndex),
        { IsOfTurn: true } or { Input: not null } => new TurnSubject(fact.Node, fact.At, fact.Input?.Id),
        { Kind: FactKind.Output } => new OutputSubject(fact.Event.Id),
        { Kind: FactKind.StallingException or FactKind.CaughtException } => new ExceptionSubject(fact.Event.Id),
        _ => new LoneSubject(fact),
    };

    private static Evidence Merge(List<Evidence> alike)
    {
        var first = alike[0];
        var facts = alike.FindAll(fact => fact == first || fact.Relevance != Relevance.Aside);
        var withBestText = facts.Find(fact => fact.IsOfTurn) ?? first;
        var (details, pathsInDetails) = DetailsOf(facts);
        var changes = facts.SelectMany(fact => fact.Changes).Where(change => !pathsInDetails.Contains(change.Path));
        var row = withBestText with
        {
            Kind = first.Kind,
            Relevance = first.Relevance,
            IsCause = facts.Exists(fact => fact.IsCause),
            IsCited = facts.Exists(fact => fact.IsCited),
            Sequel = facts.Find(fact => fact.Sequel.Length > 0)?.Sequel ?? "",
            Details = [.. details.Distinct()],
            Reads = facts.Find(fact => fact.Reads is not null)?.Reads,
            Changes = [.. changes.DistinctBy(change => change.Path)],
            Paths = [.. facts.SelectMany(fact => fact.Paths).Distinct()],
        };
        // A line below a list of changes reads as the one that has made them.
        bool listsChanges = row is { IsOfTurn: true, Source: not null, Details: [], Changes: [_, ..] };
        return listsChanges ? row with { Source = row.Changes[0].Line } : row;
    }

    // A fact's details count as being about those of its Paths that are not in its Changes. They are left out if earlier details are
    // already about all of these paths.
    private static (List<string> Details, HashSet<int> Paths) DetailsOf(List<Evidence> facts)
    {
        List<string> details = [];
        HashSet<int> pathsInDetails = [];
        foreach (var fact in facts.Where(fact => fact.Details.Count > 0))
        {
            var paths = fact.Paths.Except(fact.Changes.Select(change => change.Path)).ToList();
            bool isRepetition = paths.Count > 0 && pathsInDetails.IsSupersetOf(paths);
            if (!isRepetition)
                details.AddRange(fact.Details);
            pathsInDetails.UnionWith(paths);
        }

        return (details, pathsInDetails);
    }

    private abstract record Subject;

    private sealed record StepSubject(int StepIndex) : Subject;

    private sealed record TurnSubject(string Node, TimeSpan At, int? InputId) : Subject;

    private sealed record OutputSubject(int EventId) : Subject;

    private sealed record ExceptionSubject(int EventId) : Subject;

    private sealed record LoneSubject(Evidence Fact) : Subject;
}
