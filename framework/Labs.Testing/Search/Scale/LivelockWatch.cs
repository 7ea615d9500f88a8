using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Fails a stress test in which the faults are over, but the solution stays busy without ever answering (a livelock).</summary>
/// <remarks>
/// <para>Suppose that a client resends a request forever. In an ordinary trial, a timeout catches that. But a stress test (a <i>large</i>
/// trial) can extend its timeouts by minutes, so the loop would first reach <see cref="WorkCap"/>'s limit on the total cost, and the trial
/// would only be inconclusive. So this class limits the work between two answers.</para>
/// <para>An <i>answer</i> is an operation that returns, or a wait of the scenario that ends. <i>Work</i> counts simulated events, and bytes
/// converted to events (<see cref="WorkMeter"/>). As the work rises, <see cref="EnforceLimits"/> does this:</para>
/// <list type="number">
/// <item>While the random steps are still running, or nobody is waiting, or answers keep arriving, it only moves its baseline up to
/// now.</item>
/// <item>Otherwise the baseline stays put, and the work since then is compared with a limit.</item>
/// <item>If the trial still keeps links slow or lossy (<i>bad links</i>), even a correct solution may make no progress. So reaching the
/// limit repairs the links, and counting starts again. Over good links, reaching the limit fails the trial.</item>
/// </list>
/// <para>A limit that is too low fails correct solutions. Check a change with <c>OutcomeTests</c> and <c>EarlyEndTests</c>.</para>
/// </remarks>
internal sealed class LivelockWatch(SearchContext search)
{
    // The limits between two answers. Code steps are the submission's calls and loop iterations. Both limits are heuristics: higher ones
    // spare wasteful but correct solutions, and lower ones catch a loop before the trial runs out of processor time.
    private const long WorkMax = 2_000_000;
    private const long CodeStepsMax = 2_000_000_000;

    // Over bad links, a correct solution with a short timeout may resend forever, so the links are repaired at lower limits. The divisor is
    // a heuristic: an earlier repair saves work, but tests less. If these limits change, raise Release.SameLinkRepairsSince.
    private const long BadLinksWorkMax = WorkMax / 8;
    private const long BadLinksCodeStepsMax = CodeStepsMax / 8;

    // Counting the pending operations costs more than simulating an event, so it isn't done after every event.
    private const long WorkBetweenChecks = 100;

    // Until a wait has lasted this much virtual time, only its events count against WorkMax, and not its bytes. Otherwise a correct
    // solution that saves long values repeatedly could reach the limit in a short burst, just before it answers.
    private static readonly TimeSpan TimeBeforeBytesCount = TimeSpan.FromSeconds(30);

    // The time limit to assume if the lab waits in a loop of its own, so that there is no Cluster.OpenWait with the real limit.
    private static readonly TimeSpan AssumedLimit = TimeSpan.FromSeconds(60);

    private readonly Kernel _kernel = search.World.Kernel;
    private long _workAtNextCheck;

    // The counts at the previous check. More completions or fewer pending operations mean that an answer has arrived.
    private long _previousCompletions;
    private int _previousPending;

    // The limits count from here: the counters at the last check at which an answer had arrived or none was due.
    private Counters _baseline;

    // The time of the first check that found an answer missing; null if none is due. The wait has certainly lasted since then, so
    // FailIfOverdue uses this time. _baseline.Time can be long before the wait began, because a quiet period has no checks.
    private TimeSpan? _unansweredSince;

    /// <summary>The trial's total work, not counting the current unanswered wait.</summary>
    /// <remarks>The cap on total work uses this value, so that an endless wait fails here instead of ending as inconclusive at the
    /// cap.</remarks>
    public long WorkBeforeWait => _baseline.Work;

    /// <summary>Whether a client is waiting for an operation to return.</summary>
    public bool HasPendingOperation => search.Pending() > 0;

    // OpenWait is the scenario's newest unfinished wait with a time limit. WaitingFor is only a description, which a scenario can also set
    // by itself.
    private string Awaited => search.Cluster.OpenWait?.What ?? _kernel.Progress.WaitingFor ?? "an operation to return";

    /// <summary>Fails the trial if too much work has been done since the last answer. If links are still bad, it repairs them
    /// instead.</summary>
    /// <remarks>Call it regularly while the trial is large. A failure ends the run, but doesn't throw.</remarks>
    /// <param name="work">The trial's total work so far.</param>
    public void EnforceLimits(long work)
    {
        if (work < _workAtNextCheck)
            return;
        _workAtNextCheck = work + WorkBetweenChecks;
        NoteProgress(work);
        if (_unansweredSince is null)
            return;

        // A replay must cross the limit at the same event, but the exact count of code steps can differ slightly between two runs. So read
        // SampledSteps, a copy that is updated only now and then. It lags behind the exact count in the baseline, so the difference errs in
        // the submission's favor.
        long codeSteps = _kernel.WorkLimits.SampledSteps - _baseline.CodeSteps;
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

        // Fail only if this wait's own timeout would count against the submission, which it doesn't if the lab's rule is only advice.
        // TimedOut creates that exception without throwing it. If there is none, assume a plain liveness failure, whose text is set below.
        var timeout = wait?.TimedOut?.Invoke() ?? new FailureException(FailureKind.Liveness, "");
        if (timeout is not FailureException failure || !_kernel.Judge.CountsAsFailure(failure))
            return;

        // Running out of processor time or memory depends on the machine. So report a hang, for which the grader runs the trial once more,
        // with twice the time and memory.
        string text = $"no answer after the faults: the scenario had waited over {TraceText.Seconds(limit)} for {Awaited} "
            + "when the trial ran out of processor time or memory; look for a loop that awaits, but never ends";
        _kernel.Judge.Fail(FailureKind.Hang, failure.Violation with { Text = text });
    }

    // Resets the baseline, unless an answer is due and hasn't arrived. An answer is due only if the scenario is waiting after the plan has
    // ended.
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
        _baseline = new Counters(work, _kernel.Events, search.World.Now, _kernel.WorkLimits.Steps);
    }

    private void RepairLinksIfOverLimit(long work, long codeSteps)
    {
        if (work - _baseline.Work <= BadLinksWorkMax && codeSteps <= BadLinksCodeStepsMax)
            return;
        // This check runs after a node's event, but the repair is the scenario's action. So run it at once as the scenario's code.
        search.World.SuiteCode.Run(RepairLinksEarly);
        ResetBaseline(work);
    }

    private void FailIfOverLimit(long work, long codeSteps)
    {
        bool doBytesCount = search.World.Now - _baseline.Time > TimeBeforeBytesCount;
        long workWithoutAnswer = doBytesCount ? work - _baseline.Work : _kernel.Events - _baseline.Events;
        // This is only a statistic, which shows the lab's author how near correct solutions come to the limit.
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

    private void Fail(string workDescription)
    {
        string text = $"{workDescription} while the scenario was waiting for {Awaited}; look for a loop that polls or resends forever";
        // Reuse the violation of the wait's own timeout, so that the failure names the same rule of the lab.
        var timeout = search.Cluster.OpenWait?.TimedOut?.Invoke() as FailureException;
        var violation = timeout?.Violation ?? new Violation("");
        // These two calls tell the failure report which wait was stuck.
        search.World.NoteTimeout(Awaited);
        _kernel.WaitRecorders?.NoteStuck();
        _kernel.Judge.Fail(FailureKind.Liveness, violation with { Text = $"no answer after the faults: {text}" });
    }

    private readonly record struct Counters(long Work, long Events, TimeSpan Time, long CodeSteps);
}
