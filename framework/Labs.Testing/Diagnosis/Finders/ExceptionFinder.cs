using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells the student, in a failure report, about an exception that their code caught or never awaited, and that they would
/// otherwise never see.</summary>
/// <remarks>
/// <para>For example, a server's background task dies of a <c>KeyNotFoundException</c>. Nobody awaits the task, so the test only sees a
/// timeout. The report then gets the row <c>throws KeyNotFoundException, which is caught or never awaited</c>.</para>
/// <para>The trace records caught exceptions, too, and correct code catches many on purpose. So <see cref="Find"/> reports at most one, and
/// the less suspicious it is, the less prominent is its row. It takes the last exception of the first case that applies:</para>
/// <list type="number">
/// <item>In a run that timed out (a <i>stall</i>), an exception that suggests a bug and cut work short. Its row is always shown, and its
/// kind, <c>StallingException</c>, ranks first among the possible causes.</item>
/// <item>Any other unusual exception. Its row is <c>Background</c>, which a long report drops.</item>
/// <item>A routine exception, such as a timeout. Its row is an <c>Aside</c>, which only a verbose report shows.</item>
/// </list>
/// <para>The last two are never blamed. Widening the first case risks blaming correct code. Check an edit with <c>StallTests</c>,
/// <c>WrongAnswerTests</c> and <c>FailureReportTests</c>.</para>
/// </remarks>
internal static class ExceptionFinder
{
    // Correct code catches these all the time. An event has only the name of the exception's type, so in both lists a subclass counts only
    // if it is listed itself.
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

    /// <summary>Returns the row of the most suspicious swallowed exception, or no row.</summary>
    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // An exception that failed the run is already the subject of the report.
        if (scene.Run.Failure?.Kind == FailureKind.Exception)
            return [];
        // Ignore later events: after a check has failed, the student's code and the test's code both run on until their next wait.
        var events = scene.Index.Events.Where(traceEvent => traceEvent.Id <= scene.FailureEvent.Id).ToList();
        // Chain is the analysis of what the stalled run is waiting for. It is null if that analysis is not available.
        if (scene.IsStall && scene.Chain?.Run is { } stall)
        {
            // Keep only the events that are likely to bear on the stall:
            // - They are no older than stall.Begin, which is usually when the scenario began the wait that timed out.
            // - They are on a node that is involved in the stall.
            // - That node is still running, and hasn't restarted since.
            // An older exception is left to WaitChain, which reports it if the stalled work is waiting for the code that threw it.
            var duringStall = events.Where(traceEvent => traceEvent.At >= stall.Begin && scene.Nodes.Contains(traceEvent.Node)
                && stall.InLiveIncarnation(traceEvent));
            if (FindStallingException(duringStall) is { } stalling)
                return stalling;
        }

        if (FindLastThrow(events.Where(traceEvent => !RoutineTypes.Contains(traceEvent.Type))) is { } unusual)
            return [Describe(unusual) with { Relevance = Relevance.Background }];
        return FindLastThrow(events) is { } routine ? [Describe(routine) with { Relevance = Relevance.Aside }] : [];
    }

    /// <summary>Returns a single row for the last exception among the events that suggests a bug and cut a node's work short; null if there
    /// is none.</summary>
    /// <remarks>Code that catches an exception on purpose goes on to send, reply or save at the same instant. So "throw, reply" doesn't
    /// count, but "reply, throw" and a lone "throw" do.</remarks>
    public static Evidence[]? FindStallingException(IEnumerable<TraceEvent> events)
    {
        // A burst is what one logical thread (activity) of a node does at one instant. Keep what follows each burst's last output, and then
        // restore the order of time.
        var bursts = events.GroupBy(traceEvent => (traceEvent.Node, traceEvent.Activity, traceEvent.At));
        var afterLastOutput =
            bursts.SelectMany(burst => burst.Reverse().TakeWhile(traceEvent => !traceEvent.HasRole(EventRoles.Output)));
        var thrown =
            FindLastThrow(afterLastOutput.Where(traceEvent => BugTypes.Contains(traceEvent.Type)).OrderBy(traceEvent => traceEvent.Id));
        return thrown is null ? null : [Describe(thrown) with { Kind = FactKind.StallingException }];
    }

    /// <summary>Returns the original throw of the last exception among some events; null if there is none.</summary>
    public static TraceEvent? FindLastThrow(IEnumerable<TraceEvent> events)
    {
        var thrown = events.Where(traceEvent => traceEvent.Event == EventKind.Throw).ToList();
        if (thrown is not [.., var last])
            return null;
        // Each await that an exception passes through throws it again. Throws of one type, on one node and at one instant, are taken to be
        // the same exception.
        var throwsOfLast = thrown.Where(other => other.Node == last.Node && other.At == last.At && other.Type == last.Type);
        // False sorts before true, so this takes the first throw that has a source line, or else simply the first.
        return throwsOfLast.MinBy(candidate => candidate.Source is null);
    }

    private static Evidence Describe(TraceEvent thrown) =>
        new($"throws {thrown.Type}, which is caught or never awaited", thrown) { Kind = FactKind.CaughtException };
}
