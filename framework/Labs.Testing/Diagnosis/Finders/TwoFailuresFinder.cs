namespace Labs.Testing;

/// <summary>Marks in the timeline where each failure is, if a report tells of two.</summary>
/// <remarks>A probe may show a wrong state long before a check fails, and the check need not be about the same key or shard. Without these
/// rows, a reader takes the whole timeline for the story of the wrong state, with which the reason begins.</remarks>
internal static class TwoFailuresFinder
{
    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.EarlierFailure is not { } first)
            return [];
        string wrongState = scene.Formatter.Reword(scene.Run.Failure!.Cause!).Text;
        string rows = scene.Operation is null ? "" : "; the rows about clients' operations and their keys belong to this one";
        return
        [
            new Evidence($"the first failure: {wrongState}", first) { Origin = EvidenceOrigin.Suite },
            new($"the tests find the second failure{rows}", scene.FailureEvent) { Origin = EvidenceOrigin.Suite, BorrowsEvent = false },
        ];
    }
}
