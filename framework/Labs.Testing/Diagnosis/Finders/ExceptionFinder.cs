using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last exception that a node has caught or never awaited.</summary>
internal static class ExceptionFinder
{
    // Correct code catches these all the time.
    private static readonly string[] Expected =
    [
        nameof(TimeoutException), nameof(OperationCanceledException), nameof(TaskCanceledException),
        nameof(System.Threading.Channels.ChannelClosedException),
    ];

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return [];
        var events = scene.Index.Events;
        if (LastIn(events.Where(happened => !Expected.Contains(happened.Type))) is { } unexpected)
            return [Describe(unexpected) with { Relevance = Relevance.Key }];
        return LastIn(events) is { } expected ? [Describe(expected) with { Relevance = Relevance.Aside }] : [];
    }

    /// <summary>Returns the event that threw the last exception among some events; null if there is none.</summary>
    public static TraceEvent? LastIn(IEnumerable<TraceEvent> events)
    {
        var thrown = events.Where(happened => happened.Event == EventKind.Throw).ToList();
        if (thrown is not [.., var last])
            return null;
        // Each 'await' on its way throws the exception again. Only the first time shows the line that threw it.
        var same = thrown.Where(one => one.Node == last.Node && one.At == last.At && one.Type == last.Type);
        return same.MinBy(one => one.Source is null);
    }

    public static Evidence Describe(TraceEvent thrown) => new($"throws {thrown.Type}, which is caught or never awaited", thrown);
}
