using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Detects livelock in a large trial (a stress test): the faults are over and the solution keeps working, but the scenario gets no
/// answer.</summary>
/// <remarks>
/// <para>An ordinary trial catches this with a timeout. But a large trial can extend its timeouts by minutes of virtual time, and a
/// polling loop would reach <see cref="WorkCap"/>'s limit first, which would leave the trial inconclusive. So this class limits the
/// <i>work</i> between two answers, as measured by <see cref="WorkMeter"/>. An <i>answer</i> is an operation that returns, or any other
/// completion that the kernel counts.</para>
/// <para>Some trials keep links slow or lossy during their final checks (<i>bad links</i>). A correct solution may make no progress over
/// those links, so reaching a limit then repairs the links instead of failing the trial.</para>
/// </remarks>
internal sealed class LivelockWatch(SearchContext search)
{
    // The limits between two answers. Work is in WorkMeter's units. Code steps are the submission's calls and loop iterations.
    private const long WorkMax = 2_000_000;
    private const long CodeStepsMax = 2_000_000_000;

    // Over bad links, a correct solution with a short timeout may resend forever. The links are repaired at these lower limits.
    private const long BadLinksWorkMax = WorkMax / 8;
    private const long BadLinksCodeStepsMax = CodeStepsMax / 8;

    // Counting the pending operations costs more than simulating an event, so it isn't done after every event.
    private const long WorkBetweenChecks = 100;

    // A correct solution that saves long values repeatedly can write many bytes for one answer, but doesn't need this much virtual time. So
    // until a wait has lasted this long, only its events count against WorkMax, and not its bytes.
    private static readonly TimeSpan TimeBeforeBytesCount = TimeSpan.FromSeconds(30);

    // The time limit to assume if the lab waits in a loop of its own, so that the cluster doesn't know the real limit.
    private static readonly TimeSpan AssumedLimit = TimeSpan.FromSeconds(60);

    private readonly Kernel _kernel = search.World.Kernel;
    private long _workAtNextCheck;

    // The counts at the previous check. More completions or fewer pending operations mean that an answer has arrived.
    private long _previousCompletions;
    private int _previousPending;

    // The baseline from which the limits count: the counters at the last check at which an answer had arrived or none was due.
    private Counters _beforeWait;

    // The time of the first check that found the current wait unanswered; null if no answer is due. _beforeWait.Time can't serve for this,
    // because that check may have happened long before the wait began.
    private TimeSpan? _unansweredSince;

    /// <summary>The trial's total work, not counting the current unanswered wait.</summary>
    /// <remarks>The cap on total work uses this value, so that an endless wait fails here instead of ending as inconclusive at the
    /// cap.</remarks>
    public long WorkBeforeWait => _beforeWait.Work;

    /// <summary>Whether a client is waiting for an operation to return.</summary>
    public bool HasPendingOperation => search.Pending() > 0;

    private string Awaited => search.Cluster.OpenWait?.What ?? _kernel.Progress.WaitingFor ?? "an operation to return";

    /// <summary>Fails the trial if too much work has been done since the last answer. If links are still bad, it repairs them
    /// instead.</summary>
    /// <param name="work">The trial's total work so far.</param>
    public void EnforceLimits(long work)
    {
        if (work < _workAtNextCheck)
            return;
        _workAtNextCheck = work + WorkBetweenChecks;
        NoteProgress(work);
        if (_unansweredSince is null)
            return;

        // The exact count can differ by a few steps between two runs of a trial. The sampled count crosses a limit at the same event in
        // every run.
        long codeSteps = _kernel.WorkLimits.SampledSteps - _beforeWait.CodeSteps;
        if (search.HasBadLinks)
            RepairLinksIfOverLimit(work, codeSteps);
        else
            FailIfOverLimit(work, codeSteps);
    }

    /// <summary>Fails the trial if its faults are over and the current wait has exceeded the time limit of an ordinary trial.</summary>
    /// <remarks>Call it when the trial is about to run out of processor time or memory, and so can't wait for the extended limit.</remarks>
    public void FailIfOverdue(long work)
    {
        NoteProgress(work);
        var wait = search.Cluster.OpenWait;
        var limit = wait?.Limit ?? AssumedLimit;
        bool isOverdue = _unansweredSince is { } since && search.World.Now - since > limit;
        if (!isOverdue || search.HasBadLinks)
            return;

        // Ask the wait which exception its timeout would throw. If that wouldn't count against the submission, for example because the rule
        // is only advice, don't fail the trial here either.
        var timeout = wait?.TimedOut?.Invoke() ?? new FailureException(FailureKind.Liveness, "");
        if (timeout is not FailureException failure || !_kernel.Judge.CountsAsFailure(failure))
            return;

        // Running out of processor time or memory depends on the machine. So report a hang, for which the grader runs the trial once more,
        // with twice the time and memory.
        string text = $"no answer after the faults: the scenario had waited over {TraceText.Seconds(limit)} for {Awaited} "
            + "when the trial ran out of processor time or memory; look for a loop that awaits, but never ends";
        _kernel.Judge.Fail(FailureKind.Hang, failure.Violation with { Text = text });
    }

    // Resets the baseline, unless an answer is due and hasn't arrived. An answer is due only if the scenario is waiting after the end of
    // the random steps (Run.HasPlanEnded).
    private void NoteProgress(long work)
    {
        int pending = search.Pending();
        bool isWaiting = pending > 0 || _kernel.Progress.WaitingFor is not null || search.Cluster.OpenWait is not null;
        bool isAnswered = pending < _previousPending || _kernel.Progress.Completions != _previousCompletions;
        _previousPending = pending;
        _previousCompletions = _kernel.Progress.Completions;
        if (search.Run.HasPlanEnded && isWaiting && !isAnswered)
        {
            _unansweredSince ??= search.World.Now;
            return;
        }

        ResetBaseline(work);
    }

    private void ResetBaseline(long work)
    {
        _unansweredSince = null;
        _beforeWait = new Counters(work, _kernel.Events, search.World.Now, _kernel.WorkLimits.Steps);
    }

    private void RepairLinksIfOverLimit(long work, long codeSteps)
    {
        if (work - _beforeWait.Work <= BadLinksWorkMax && codeSteps <= BadLinksCodeStepsMax)
            return;
        search.World.SuiteCode.Run(RepairLinksEarly);
        ResetBaseline(work);
    }

    private void FailIfOverLimit(long work, long codeSteps)
    {
        bool doBytesCount = search.World.Now - _beforeWait.Time > TimeBeforeBytesCount;
        long workWithoutAnswer = doBytesCount ? work - _beforeWait.Work : _kernel.Events - _beforeWait.Events;
        search.World.NoteMargin("work without an answer in a large trial", workWithoutAnswer, WorkMax);
        if (workWithoutAnswer > WorkMax)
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
        // Report the violation that the wait's own timeout would have reported, but with this text.
        var timeout = search.Cluster.OpenWait?.TimedOut?.Invoke() as FailureException;
        var violation = timeout?.Violation ?? new Violation("");
        search.World.NoteTimeout(Awaited);
        _kernel.WaitRecorders?.NoteStuck();
        _kernel.Judge.Fail(FailureKind.Liveness, violation with { Text = $"no answer after the faults: {text}" });
    }

    private readonly record struct Counters(long Work, long Events, TimeSpan Time, long CodeSteps);
}
