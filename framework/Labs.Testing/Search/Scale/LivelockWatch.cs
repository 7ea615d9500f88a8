using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Detects livelock in a large trial (a stress test): the faults are over and the solution keeps working, but the scenario gets no
/// answer.</summary>
/// <remarks>
/// <para>A trial runs random steps with faults (its <i>plan</i>), and then final checks, which wait for answers. An <i>answer</i> is an
/// operation that returns, or a wait of the scenario that ends. In an ordinary trial, a timeout catches a missing answer.</para>
/// <para>But a large trial can extend its timeouts by minutes of virtual time. A polling loop would first reach <see cref="WorkCap"/>'s
/// limit on the total work, which only makes the trial inconclusive. So this class limits the <i>work</i> between two answers. Work is the
/// number of simulated events, plus the bytes sent and saved, converted to events (<see cref="WorkMeter"/>).</para>
/// <para>Some trials keep links slow or lossy during their final checks (<i>bad links</i>). A correct solution may make no progress over
/// those links, so reaching a limit then repairs the links instead of failing the trial.</para>
/// </remarks>
internal sealed class LivelockWatch(SearchContext search)
{
    // The limits between two answers. Code steps are the submission's calls and loop iterations.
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

    // The time limit to assume if the lab waits in a loop of its own, so that there is no Cluster.OpenWait with the real limit.
    private static readonly TimeSpan AssumedLimit = TimeSpan.FromSeconds(60);

    private readonly Kernel _kernel = search.World.Kernel;
    private long _workAtNextCheck;

    // The counts at the previous check. More completions or fewer pending operations mean that an answer has arrived.
    private long _previousCompletions;
    private int _previousPending;

    // The limits count from here: the counters at the last check at which an answer had arrived or none was due.
    private Counters _baseline;

    // The time of the first check since the baseline that found an answer missing; null if none is due. Checks happen only as work is done,
    // so after a quiet period this can be much later than _baseline.Time.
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

        // The exact count (Steps) can differ slightly between two runs of a trial. SampledSteps is updated only now and then, so it crosses
        // a limit at the same event in every run. It lags behind the exact count, so subtracting the exact baseline can only underestimate.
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

        // TimedOut creates, but doesn't throw, the exception for this wait's timeout. Fail only if that timeout would count against the
        // submission. For example, it doesn't count if the lab's rule about this wait is only advice.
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
        // SuiteCode.Run runs the repair at once, as the scenario's code.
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
