using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Adds a row to a failure report about the last exception that was swallowed, because the student would otherwise never learn of
/// it.</summary>
/// <remarks>
/// <para>The trace has a <c>Throw</c> event for caught exceptions, too, with the exception's name in <c>Type</c>. Correct code also catches
/// exceptions, so the first of these cases that applies gives the row:</para>
/// <list type="number">
/// <item>In a run that timed out (a <i>stall</i>), an exception that suggests a bug and cut work short is a possible cause.</item>
/// <item>Any other unusual exception is <c>Background</c>, which a long report drops.</item>
/// <item>A routine exception, such as a timeout, is an <c>Aside</c>, which only a verbose report shows.</item>
/// </list>
/// </remarks>
internal static class ExceptionFinder
{
    // Correct code catches these all the time.
    private static readonly string[] RoutineTypes =
    [
        nameof(TimeoutException), nameof(OperationCanceledException), nameof(TaskCanceledException),
        nameof(System.Threading.Channels.ChannelClosedException),
    ];

    // Correct code may catch other exceptions on purpose, but these usually mean a bug.
    private static readonly string[] BugTypes =
    [
        nameof(NullReferenceException), nameof(ArgumentNullException), nameof(IndexOutOfRangeException), nameof(KeyNotFoundException),
        nameof(ArgumentOutOfRangeException), nameof(InvalidOperationException), nameof(InvalidCastException), nameof(FormatException),
        nameof(DivideByZeroException), nameof(OverflowException), nameof(NotImplementedException), nameof(ObjectDisposedException),
        nameof(ArgumentException), nameof(Framework.MessageException), nameof(System.Text.Json.JsonException),
    ];

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // An exception that failed the run is already the subject of the report.
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return [];
        // Ignore later events: after a check has failed, the student's code and the test's code both run on until their next wait.
        var events = scene.Index.Events.Where(happened => happened.Id <= scene.FailureEvent.Id).ToList();
        if (scene.IsStall && scene.Chain?.Run is { } run)
        {
            // Consider only exceptions since progress became due (run.Begin), on involved nodes that are running and haven't restarted
            // since (InLiveIncarnation). WaitChain, which analyzes the stall, reports an earlier exception if the waits lead to it.
            var duringStall = events.Where(happened => happened.At >= run.Begin && scene.Nodes.Contains(happened.Node)
                && run.InLiveIncarnation(happened));
            if (FindStallingException(duringStall) is { } stalling)
                return stalling;
        }

        if (FindLastThrow(events.Where(happened => !RoutineTypes.Contains(happened.Type))) is { } unexpected)
            return [Describe(unexpected) with { Relevance = Relevance.Background }];
        return FindLastThrow(events) is { } routine ? [Describe(routine) with { Relevance = Relevance.Aside }] : [];
    }

    /// <summary>Returns a single row for the last exception among the events that suggests a bug and cut a node's work short; null if there
    /// is none.</summary>
    /// <remarks>Code that catches an exception on purpose goes on to send, reply or save at the same instant. So an exception counts only
    /// if its activity (its logical thread) produces no such output afterwards at that instant.</remarks>
    public static Evidence[]? FindStallingException(IEnumerable<TraceEvent> events)
    {
        var instants = events.GroupBy(happened => (happened.Node, happened.Activity, happened.At));
        var afterLastOutput = instants.SelectMany(instant => instant.Reverse().TakeWhile(happened => !happened.HasRole(EventRoles.Output)));
        var thrown = FindLastThrow(afterLastOutput.Where(happened => BugTypes.Contains(happened.Type)).OrderBy(happened => happened.Id));
        return thrown is null ? null : [Describe(thrown) with { Kind = FactKind.StallingException }];
    }

    /// <summary>Returns the event that threw the last exception among some events; null if there is none.</summary>
    public static TraceEvent? FindLastThrow(IEnumerable<TraceEvent> events)
    {
        var thrown = events.Where(happened => happened.Event == EventKind.Throw).ToList();
        if (thrown is not [.., var last])
            return null;
        // Each await that the exception passes through throws it again, but the original line is wanted. False sorts before true, so this
        // takes the first throw that has a source line, or else simply the first.
        var throwsOfLast = thrown.Where(one => one.Node == last.Node && one.At == last.At && one.Type == last.Type);
        return throwsOfLast.MinBy(one => one.Source is null);
    }

    private static Evidence Describe(TraceEvent thrown) =>
        new($"throws {thrown.Type}, which is caught or never awaited", thrown) { Kind = FactKind.CaughtException };
}
