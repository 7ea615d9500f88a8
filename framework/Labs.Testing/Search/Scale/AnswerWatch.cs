using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Fails a large trial in which the solution keeps working after the faults, but gives no answer.</summary>
/// <remarks>The waits of a large trial get minutes of virtual time. A loop that polls would reach the cap on work before that. So
/// <see cref="WorkCap"/> has this class limit the work between two answers. An answer is an operation that returns, or any other completion
/// that the kernel counts. <i>Bad links</i> are those that an ending keeps slow or lossy.</remarks>
internal sealed class AnswerWatch(SearchParts search)
{
    // The limits between two answers: for the units of WorkMeter, and for the calls and loop iterations of the submission.
    private const long WorkMax = 2_000_000;
    private const long CodeStepsMax = 2_000_000_000;

    // Those limits are for links that work. Over bad links, a right solution with a short timeout may resend forever.
    private const long BadLinksWorkMax = WorkMax / 8;
    private const long BadLinksCodeStepsMax = CodeStepsMax / 8;

    // Counting the pending operations costs more than an event.
    private const long WorkBetweenChecks = 100;

    // A right solution that saves long values again and again needs many bytes for one answer, but not this much time.
    private static readonly TimeSpan TimeBeforeBytesCount = TimeSpan.FromSeconds(30);

    // For a wait whose limit only the lab's own loop knows.
    private static readonly TimeSpan AssumedLimit = TimeSpan.FromSeconds(60);

    private readonly Kernel _kernel = search.World.Kernel;
    private long _workAtNextCheck;

    // The counts at the previous check. A change shows that an answer has come.
    private long _previousCompletions;
    private int _previousPending;

    // The last check at which no answer was due, or one had come. The limits count from there.
    private Counters _beforeWait;

    // The first check that found the wait unanswered. The check before it may have been long before the wait.
    private TimeSpan? _unansweredSince;

    /// <summary>The trial's work up to the last answer. It stands still during a wait, so that the cap can't end an endless one.</summary>
    public long WorkBeforeWait => _beforeWait.Work;

    /// <summary>Whether a client waits for an answer.</summary>
    public bool HasPendingOperation => search.Pending() > 0;

    private string Awaited => search.Cluster.OpenWait?.What ?? _kernel.Progress.WaitingFor ?? "an operation to return";

    /// <summary>Ends the run if too much work was done since the last answer. If links are still bad, it repairs them instead.</summary>
    public void EnforceLimits(long work)
    {
        if (work < _workAtNextCheck)
            return;
        _workAtNextCheck = work + WorkBetweenChecks;
        NoteProgress(work);
        if (_unansweredSince is null)
            return;

        // Unlike the exact count, the sampled one passes a limit at the same event in every run of the trial.
        long codeSteps = _kernel.WorkLimits.SampledSteps - _beforeWait.CodeSteps;
        if (search.HasBadLinks)
            RepairLinksIfOverLimit(work, codeSteps);
        else
            FailIfOverLimit(work, codeSteps);
    }

    /// <summary>Fails the trial if its faults are over, and its wait would have failed at the usual size. Call it when the trial is near
    /// its limit of processor time or memory.</summary>
    public void FailIfOverdue(long work)
    {
        NoteProgress(work);
        var wait = search.Cluster.OpenWait;
        var limit = wait?.Limit ?? AssumedLimit;
        bool isOverdue = _unansweredSince is { } since && search.World.Now - since > limit;
        if (!isOverdue || search.HasBadLinks)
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
        bool isAnswered = pending < _previousPending || _kernel.Progress.Completions != _previousCompletions;
        _previousPending = pending;
        _previousCompletions = _kernel.Progress.Completions;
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
        _beforeWait = new Counters(work, _kernel.Events, search.World.Now, _kernel.WorkLimits.Steps);
    }

    private void RepairLinksIfOverLimit(long work, long codeSteps)
    {
        if (work - _beforeWait.Work <= BadLinksWorkMax && codeSteps <= BadLinksCodeStepsMax)
            return;
        search.World.SuiteCode.Run(RepairLinksEarly);
        RestartCount(work);
    }

    private void FailIfOverLimit(long work, long codeSteps)
    {
        bool doBytesCount = search.World.Now - _beforeWait.Time > TimeBeforeBytesCount;
        long unanswered = doBytesCount ? work - _beforeWait.Work : _kernel.Events - _beforeWait.Events;
        search.World.NoteMargin("work without an answer in a large trial", unanswered, WorkMax);
        if (unanswered > WorkMax)
            Fail($"the nodes did the work of {WorkMax:N0} events");
        else if (codeSteps > CodeStepsMax)
            Fail($"your code made {CodeStepsMax:N0} calls and loop iterations");
    }

    private void RepairLinksEarly()
    {
        var world = search.World;
        world.Tell("the bad links are repaired, because this large trial has done much work over them without an answer");
        world.UpdateSearch(notes => notes with { HasRepairedLinksEarly = true });
        search.RepairLinks();
    }

    private void Fail(string workDone)
    {
        string text = $"{workDone} while the scenario was waiting for {Awaited}; look for a loop that polls or resends forever";
        var timeout = search.Cluster.OpenWait?.TimedOut?.Invoke() as FailureException;
        var violation = timeout?.Violation ?? new Violation("");
        search.World.NoteTimeout(Awaited);
        _kernel.Waits?.NoteStuck();
        _kernel.Judge.Fail(FailureKind.Liveness, violation with { Text = $"no answer after the faults: {text}" });
    }

    private readonly record struct Counters(long Work, long Events, TimeSpan Time, long CodeSteps);
}
