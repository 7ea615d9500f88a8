using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the last exception that a node has caught or never awaited.</summary>
/// <remarks>For example: <c>throws KeyNotFoundException, which is caught or never awaited</c>.</remarks>
internal static class ExceptionFinder
{
    // Correct code catches these all the time.
    private static readonly string[] Expected =
    [
        nameof(TimeoutException), nameof(OperationCanceledException), nameof(TaskCanceledException),
        nameof(System.Threading.Channels.ChannelClosedException),
    ];

    // Correct code may catch other exceptions on purpose, but these usually mean a bug.
    private static readonly string[] Bugs =
    [
        nameof(NullReferenceException), nameof(ArgumentNullException), nameof(IndexOutOfRangeException), nameof(KeyNotFoundException),
        nameof(ArgumentOutOfRangeException), nameof(InvalidOperationException), nameof(InvalidCastException), nameof(FormatException),
        nameof(DivideByZeroException), nameof(OverflowException), nameof(NotImplementedException), nameof(ObjectDisposedException),
        nameof(ArgumentException), nameof(Framework.MessageException), nameof(System.Text.Json.JsonException),
    ];

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return [];
        // The code that has failed a check runs on to its next wait, and so does the suite's.
        var events = scene.Index.Events.Where(happened => happened.Id <= scene.FailureEvent.Id).ToList();
        if (scene.IsStall && scene.Chain?.Run is { } run)
        {
            // An earlier exception counts only if the chain leads to it.
            var due = events.Where(happened => happened.At >= run.Begin && scene.Nodes.Contains(happened.Node)
                && run.InLiveIncarnation(happened));
            if (StallingIn(due) is { } stalling)
                return stalling;
        }

        if (LastIn(events.Where(happened => !Expected.Contains(happened.Type))) is { } unexpected)
            return [Describe(unexpected) with { Relevance = Relevance.Background }];
        return LastIn(events) is { } expected ? [Describe(expected) with { Relevance = Relevance.Aside }] : [];
    }

    /// <summary>Describes the last exception among some events that has cut a node's work short; null if there is none.</summary>
    /// <remarks>Code that catches an exception on purpose goes on to send, reply or save at the same instant.</remarks>
    public static Evidence[]? StallingIn(IEnumerable<TraceEvent> events)
    {
        var instants = events.GroupBy(happened => (happened.Node, happened.Activity, happened.At));
        var afterLastOutput = instants.SelectMany(instant => instant.Reverse().TakeWhile(happened => !happened.Is(EventRoles.Output)));
        var thrown = LastIn(afterLastOutput.Where(happened => Bugs.Contains(happened.Type)).OrderBy(happened => happened.Id));
        return thrown is null ? null : [Describe(thrown) with { Kind = FactKind.StallingException }];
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

    private static Evidence Describe(TraceEvent thrown) =>
        new($"throws {thrown.Type}, which is caught or never awaited", thrown) { Kind = FactKind.CaughtException };
}
