using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The facts of a stalled run from which clues are made: its nodes at the end, and whom the scenario waited for.</summary>
internal sealed class StalledRun
{
    public StalledRun(RunIndex index)
    {
        Index = index;
        var failure = index.Last(EventKind.Failure) ?? Events[^1];
        End = failure.At;
        Expected = index.Last(EventKind.Expects);
        Begin = (Expected ?? index.Last(EventKind.Heal))?.At ?? TimeSpan.Zero;
        HasGaps = Events.Any(happened => happened.Variant == EventVariant.Gap);
        (Pending, Awaited) = FindAwaited(index.CauseOf(failure));
        Asked = Calls.Where(call => call.Send.At >= Begin && Awaited.Contains(call.Caller)).Select(call => call.Target).ToHashSet();
    }

    public RunIndex Index { get; }

    public IReadOnlyList<TraceEvent> Events => Index.Events;

    public IReadOnlyList<TracedCall> Calls => Index.Calls;

    public IReadOnlyList<string> Nodes => Index.Nodes;

    /// <summary>Whether the trace was full, and has dropped events.</summary>
    public bool HasGaps { get; }

    /// <summary>The event at which the scenario began to wait; null if it is unknown.</summary>
    public TraceEvent? Expected { get; }

    /// <summary>The time from which progress was due.</summary>
    public TimeSpan Begin { get; }

    public TimeSpan End { get; }

    /// <summary>The time after which a wait or a silence stands out.</summary>
    public TimeSpan Long => (End - Begin) / 2;

    /// <summary>The scenario's calls that haven't returned, as far as the failure is about them.</summary>
    public IReadOnlyList<TraceEvent> Pending { get; }

    /// <summary>The nodes from which the scenario expected a result.</summary>
    public IReadOnlySet<string> Awaited { get; }

    /// <summary>The nodes that the awaited ones have called since progress was due.</summary>
    public IReadOnlySet<string> Asked { get; }

    /// <summary>Formats a moment for a clue, to the millisecond.</summary>
    public static string When(TraceEvent happened) => FormattableString.Invariant($"{happened.At.TotalSeconds:0.000} s");

    /// <summary>Formats a duration for a clue, to the millisecond.</summary>
    public static string Span(TimeSpan time) => TraceText.Seconds(TimeSpan.FromMilliseconds((long)Math.Round(time.TotalMilliseconds)));

    /// <summary>Formats a number of rounds for a clue.</summary>
    public string Times(int rounds) => FormattableString.Invariant($"{(HasGaps ? "at least " : "")}{rounds:N0} times");

    /// <summary>Returns the line of a change of state. It has none itself, but the save or the reply that follows it is usually in the same
    /// method.</summary>
    public SourceLine? LineOf(TraceEvent change) => change.Source ?? Index.EffectsOf(change)
        .TakeWhile(effect => effect.At == change.At).Where(effect => effect.Node == change.Node)
        .Select(effect => effect.Event == EventKind.Save ? effect.Caller ?? effect.Source : effect.Source)
        .FirstOrDefault(line => line is not null);

    /// <summary>Whether a node is up and not paused at the end.</summary>
    public bool IsRunning(string node) => AtEnd(node) is not ({ IsDown: true } or { IsPaused: true });

    /// <summary>Whether an event belongs to the incarnation that is running at the end.</summary>
    public bool IsCurrent(TraceEvent happened) => IsRunning(happened.Node) && happened.Id >= (AtEnd(happened.Node)?.Start?.Id ?? 0);

    /// <summary>Whether two nodes are running at the end, and messages get through in both directions.</summary>
    public bool AreConnected(string one, string other) => IsRunning(one) && IsRunning(other) && AtEnd(one)?.CutOff.Contains(other) != true;

    private NodeCondition? AtEnd(string node) => Index.ConditionsOf(node) is [.., var last] ? last : null;

    // The scenario waits for one operation, for the right answer to a question that it keeps asking, or else for all of its calls.
    private (TraceEvent[] Pending, HashSet<string> Awaited) FindAwaited(TraceEvent? cause)
    {
        TraceEvent[] pending = [.. Events.Where(happened => happened.Event == EventKind.Pending && IsRunning(happened.Node))];
        if (pending.FirstOrDefault(call => call.Cause == Expected?.Cause && Index.CauseOf(call)?.Event == EventKind.Invoke) is { } awaited)
            return ([awaited], [awaited.Node]);
        if (cause is { Event: EventKind.Answer or EventKind.Timeout or EventKind.Return } && End - cause.At < Long)
            return ([], [cause.Node]);
        return (pending, [.. pending.Select(call => call.Node)]);
    }
}
