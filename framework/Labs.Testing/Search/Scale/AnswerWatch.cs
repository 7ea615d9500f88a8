using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Fails a large trial in which the solution keeps working after the faults, but gives no answer.</summary>
/// <remarks>The waits of a large trial get minutes of virtual time. A loop that polls would reach the cap on work before that.</remarks>
internal sealed class AnswerWatch(SearchParts search)
{
    private const long WorkMax = 2_000_000;
    private const long StepsMax = 2_000_000_000;

    // Those limits are for links that work. Over bad links, a right solution with a short timeout may resend forever.
    private const long BadLinksWorkMax = WorkMax / 8;
    private const long BadLinksStepsMax = StepsMax / 8;

    // Counting the pending operations costs more than an event.
    private const long WorkBetweenChecks = 100;

    // A right solution that saves long values again and again needs many bytes for one answer, but not this much time.
    private static readonly TimeSpan TimeBeforeBytesCount = TimeSpan.FromSeconds(30);

    // For a wait whose limit only the lab's own loop knows.
    private static readonly TimeSpan AssumedLimit = TimeSpan.FromSeconds(60);

    private readonly Kernel _kernel = search.World.Kernel;
    private long _nextCheck;
    private long _answers;
    private long _stepsBeforeWait;
    private long _eventsBeforeWait;
    private TimeSpan _startOfWait;
    private int _pending;

    // The first check that found the wait unanswered. The check before it may have been long before the wait.
    private TimeSpan? _unansweredSince;

    /// <summary>The trial's work up to the last answer. It stands still during a wait, so that the cap can't end an endless one.</summary>
    public long WorkBeforeWait { get; private set; }

    /// <summary>Whether a client waits for an answer.</summary>
    public bool HasPendingOperation => search.Pending() > 0;

    private string Awaited => search.Cluster.OpenWait?.What ?? _kernel.Progress.WaitingFor ?? "an operation to return";

    /// <summary>Ends the run if too much work was done since the last answer. If links are still bad, it repairs them instead.</summary>
    /// <param name="work">The trial's work so far.</param>
    public void Check(long work)
    {
        if (work < _nextCheck)
            return;
        _nextCheck = work + WorkBetweenChecks;
        NoteProgress(work);
        if (_unansweredSince is null)
            return;

        long steps = _kernel.WorkLimits.SampledSteps - _stepsBeforeWait;
        if (search.Run.HasBadLinks)
        {
            if (work - WorkBeforeWait > BadLinksWorkMax || steps > BadLinksStepsMax)
            {
                search.World.SuiteCode.Run(RepairLinksEarly);
                RestartCount(work);
            }

            return;
        }

        bool doBytesCount = search.World.Now - _startOfWait > TimeBeforeBytesCount;
        long unanswered = doBytesCount ? work - WorkBeforeWait : _kernel.Events - _eventsBeforeWait;
        search.World.NoteMargin("work without an answer in a large trial", unanswered, WorkMax);
        if (unanswered > WorkMax)
            Fail($"the nodes did the work of {WorkMax:N0} events");
        else if (steps > StepsMax)
            Fail($"your code made {StepsMax:N0} calls and loop iterations");
    }

    /// <summary>Fails a trial at the host's limit if its faults are over, and its wait would have failed at the usual size.</summary>
    /// <param name="work">The trial's work so far.</param>
    public void FailIfOverdue(long work)
    {
        NoteProgress(work);
        var wait = search.Cluster.OpenWait;
        var limit = wait?.Limit ?? AssumedLimit;
        bool isOverdue = _unansweredSince is { } since && search.World.Now - since > limit;
        if (!isOverdue || search.Run.HasBadLinks)
            return;

        // The wait's own timeout may prove nothing, for example because its rule is only advice.
        var timeout = wait?.TimedOut?.Invoke() ?? new FailureException(FailureKind.Liveness, "");
        if (timeout is not FailureException failure || !_kernel.Judge.Counts(failure))
            return;

        // This depends on the machine, like any hang. So the grader runs the trial once more, with twice the time and memory.
        string text = $"no answer after the faults: the scenario had waited over {TraceText.Seconds(limit)} for {Awaited} "
            + "when the trial ran out of processor time or memory; look for a loop that awaits, but never ends";
        _kernel.Judge.Fail(FailureKind.Hang, failure.Violation with { Text = text });
    }

    // Until the faults are over, and with each answer, the count begins again.
    private void NoteProgress(long work)
    {
        int pending = search.Pending();
        bool isWaiting = pending > 0 || _kernel.Progress.WaitingFor is not null || search.Cluster.OpenWait is not null;
        bool isAnswered = pending < _pending || _kernel.Progress.Completions != _answers;
        _pending = pending;
        _answers = _kernel.Progress.Completions;
        if (search.Run.HasEnded && isWaiting && !isAnswered)
        {
            _unansweredSince ??= search.World.Now;
            return;
        }

        RestartCount(work);
    }

    private void RestartCount(long work)
    {
        _unansweredSince = null;
        WorkBeforeWait = work;
        _eventsBeforeWait = _kernel.Events;
        _startOfWait = search.World.Now;
        _stepsBeforeWait = _kernel.WorkLimits.Steps;
    }

    private void RepairLinksEarly()
    {
        var world = search.World;
        world.Tell("the bad links are repaired, because this large trial has done much work over them without an answer");
        world.Search = (world.Search ?? new()) with { HasRepairedLinksEarly = true };
        search.RepairLinks();
    }

    private void Fail(string work)
    {
        string text = $"{work} while the scenario was waiting for {Awaited}; look for a loop that polls or resends forever";
        var timeout = search.Cluster.OpenWait?.TimedOut?.Invoke() as FailureException;
        var violation = timeout?.Violation ?? new Violation("");
        search.World.NoteTimeout(Awaited);
        _kernel.Waits?.NoteStuck();
        _kernel.Judge.Fail(FailureKind.Liveness, violation with { Text = $"no answer after the faults: {text}" });
    }
}
