namespace Labs.Testing;

/// <summary>Merges the facts that describe the same occurrence, such as a message's arrival, so that a report shows it once.</summary>
/// <remarks>
/// <para>The classes that find facts work independently, and several may describe the same <i>turn</i>: all that a node's code does at one
/// instant because of one input. For example, one fact says <c>restarts after its crash at 1.000 s</c>. Another describes the whole turn,
/// as <c>restarts</c> with the change <c>_votedFor: 1 -> null</c>. The merged row has the second text, and that change.</para>
/// <para>A row takes its position, kind and relevance from its first, most relevant fact. Details and changes are collected from all facts,
/// but a later fact with <see cref="Relevance.Aside"/>, which only a verbose report would show, adds nothing. All that <see cref="Merge"/>
/// doesn't set, such as the text, event and source line, comes from one fact: the first that describes a whole turn, because its text
/// quotes the whole message, or else the first fact.</para>
/// </remarks>
internal static class RowMerge
{
    /// <summary>Merges facts, which must be sorted with the most relevant first, and keeps that order.</summary>
    public static List<Evidence> MergeAll(IEnumerable<Evidence> facts) =>
        [.. facts.GroupBy(SubjectOf, (_, sameSubject) => Merge([.. sameSubject]))];

    // The grouping key: facts with equal subjects become one row. The first matching case wins. A step is one uninterrupted stretch of code
    // within a turn, such as the execution of a command. An Output is something that a node reported to the suite.
    private static Subject SubjectOf(Evidence fact) => fact switch
    {
        { StepIndex: { } stepIndex } => new StepSubject(stepIndex),
        { DescribesTurn: true } or { Input: not null } => new TurnSubject(fact.Node, fact.At, fact.Input?.Id),
        { Kind: FactKind.Output } => new OutputSubject(fact.Event.Id),
        { Kind: FactKind.StallingException or FactKind.CaughtException } => new ExceptionSubject(fact.Event.Id),
        _ => new LoneSubject(fact),
    };

    private static Evidence Merge(List<Evidence> sameSubject)
    {
        var first = sameSubject[0];
        var facts = sameSubject.FindAll(fact => fact == first || fact.Relevance != Relevance.Aside);
        var withBestText = facts.Find(fact => fact.DescribesTurn) ?? first;
        var (details, pathsInDetails) = DetailsOf(facts);
        // Don't list the change of a field that a detail already describes.
        var changes = facts.SelectMany(fact => fact.Changes).Where(change => !pathsInDetails.Contains(change.Path));
        var row = withBestText with
        {
            Kind = first.Kind,
            Relevance = first.Relevance,
            IsCause = facts.Exists(fact => fact.IsCause),
            IsCited = facts.Exists(fact => fact.IsCited),
            TextSuffix = facts.Find(fact => fact.TextSuffix.Length > 0)?.TextSuffix ?? "",
            Details = [.. details.Distinct()],
            Reads = facts.Find(fact => fact.Reads is not null)?.Reads,
            Changes = [.. changes.DistinctBy(change => change.Path)],
            FieldPaths = [.. facts.SelectMany(fact => fact.FieldPaths).Distinct()],
        };
        // A reader takes the source line below a list of changes for the line that made them, so show the line of the first change.
        if (!row.DescribesTurn)
            return row;
        if (facts.Find(fact => fact.DescribesTurn && fact.Details.Count > 0 && PathsInDetailsOf(fact).Count > 0) is { } listedFirst)
            return row with { Sources = listedFirst.Sources };
        return row is { Sources.Count: > 0, Changes: [var change, ..] } ? row with { Sources = change.Lines } : row;
    }

    // Collects the details (free text), and the paths (numbers that identify fields) that they describe. If earlier details cover all
    // of a fact's paths, this fact's details are left out.
    private static (List<string> Details, HashSet<int> Paths) DetailsOf(List<Evidence> facts)
    {
        List<string> details = [];
        HashSet<int> pathsInDetails = [];
        foreach (var fact in facts.Where(fact => fact.Details.Count > 0))
        {
            var paths = PathsInDetailsOf(fact);
            bool isRepetition = paths.Count > 0 && pathsInDetails.IsSupersetOf(paths);
            if (!isRepetition)
                details.AddRange(fact.Details);
            pathsInDetails.UnionWith(paths);
        }

        return (details, pathsInDetails);
    }

    // We assume that a fact's details describe those of its FieldPaths that are not in its Changes.
    private static List<int> PathsInDetailsOf(Evidence fact) => [.. fact.FieldPaths.Except(fact.Changes.Select(change => change.Path))];

    private abstract record Subject;

    private sealed record StepSubject(int StepIndex) : Subject;

    private sealed record TurnSubject(string Node, TimeSpan At, int? InputId) : Subject;

    private sealed record OutputSubject(int EventId) : Subject;

    private sealed record ExceptionSubject(int EventId) : Subject;

    private sealed record LoneSubject(Evidence Fact) : Subject;
}
