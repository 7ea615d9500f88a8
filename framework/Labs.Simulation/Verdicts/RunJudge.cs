namespace Labs.Simulation;

/// <summary>Decides how a simulated run ends, when several things may go wrong in it, one after the other.</summary>
/// <remarks>
/// <para>Everything that can stop a run reports here, and the kernel runs events until <see cref="End"/> is set. The first end normally
/// wins, because later ones are usually its consequences. But correct code can be unlucky, so grading tolerates a few timeouts and exceeded
/// budgets. Any other failure that counts <i>proves a bug</i>, and must not hide behind a milder end. For example:</para>
/// <list type="number">
/// <item>A client gets a stale value, which nothing notices yet.</item>
/// <item>The scenario times out. <see cref="FailScenario"/> sets the end, and the kernel stops running events.</item>
/// <item><see cref="RunFinalChecks"/> checks the clients' history, and finds the stale value. That failure replaces the timeout.</item>
/// </list>
/// <code>
/// end         set when                              proves a bug   can be replaced by
/// Completed   the scenario returns                  no             a loop in one event; a final check that finds a problem
/// Failed      a timeout, a budget or mere advice    no             a loop in one event; a final check that proves a bug or throws
/// OutOfWork   the run's total of work is used up    no             the same
/// Undecided   cancelled, or a check can't decide    no             the same
/// Aborted     the suite or Labs throws              no             a final check that proves a bug (not after a SetupException)
/// Failed      any other failure                     yes            nothing
/// Looped      the submission loops endlessly        yes            nothing
/// </code>
/// <para>Only <see cref="StopAtLoopInTurn"/> and <see cref="RunFinalChecks"/> replace an end. A change must never let a run that has
/// stopped early look like one that has completed. Check it with <c>RunJudgeTests</c> and <c>EndlessLoopTests</c>.</para>
/// </remarks>
internal sealed class RunJudge(Kernel kernel, WorldOptions options)
{
    // How many more method calls and loop iterations the submission may make once a bug is proven, before its thread is stopped.
    private const int StepsAfterFailure = 100_000;

    private readonly List<Action> _finalChecks = [];
    private readonly List<Fault> _faults = [];

    // Volatile, because a submission's code that has escaped from the simulation's thread reads this on another thread.
    private volatile RunEnd? _end;

    /// <summary>The end of the run; null while the run is in progress, and again while a final check runs.</summary>
    public RunEnd? End => _end;

    public EndRules Rules { get; private set; } = new(options.AdviceRules, IsLarge: false);

    /// <summary>The run's first violation of <i>advice</i>, a lab's rule that costs no points; null if there is none.</summary>
    public Violation? Advice { get; private set; }

    /// <summary>The scenario's calls that wait for a busy client, which the trace mentions if the run fails.</summary>
    public QueuedCalls QueuedCalls { get; } = new();

    public bool HasFinalChecks => _finalChecks.Count > 0;

    /// <summary>A fault that the scenario believes to be in force now, but that has been left out of the run; null if there is
    /// none.</summary>
    /// <remarks>To simplify a failure, Labs repeats the run with some faults left out, which is called <i>shrinking</i>. Even correct code
    /// may then fail a check that relies on such a <i>suppressed</i> fault.</remarks>
    public Fault? SuppressedFault
    {
        get
        {
            // Invariants read this after every event, so search the list only in the two cases in which a fault can be suppressed:
            // - During shrinking. Only then is there a DeviationFilter, which decides what to leave out.
            // - After a timeout that was only advice. The scenario goes on without the progress that it waited for, so its later checks may
            //   be unfair. To make their failures undecided, the suite registers the missing progress as a suppressed fault.
            bool canSuppress = kernel.DeviationFilter is not null || Advice is not null;
            return canSuppress ? _faults.Find(fault => fault.IsSuppressed) : null;
        }
    }

    /// <summary>Declares the trial a stress test, in which budgets, such as that of messages, no longer count.</summary>
    public void MakeLarge() => Rules = Rules with { IsLarge = true };

    /// <summary>Adds a check that runs after the last event, even if the run has ended early. It is skipped once a bug is proven, or after
    /// a <see cref="SetupException"/>.</summary>
    public void AddFinalCheck(Action check) => _finalChecks.Add(check);

    /// <summary>Registers a fault that a scenario may inject and rely on, so that <see cref="SuppressedFault"/> considers it.</summary>
    public Fault AddFault(Func<string> describe)
    {
        var fault = new Fault(describe);
        _faults.Add(fault);
        return fault;
    }

    /// <summary>Whether a failed check counts against the submission. Advice is exempt, and so is a budget in a stress test.</summary>
    public bool CountsAsFailure(FailureException failure) => Rules.CountsAsFailure(failure.Kind, failure.Violation);

    /// <summary>Reports a failed check after which the scenario could go on. The run ends only if the check counts.</summary>
    public void FailUnlessExempt(FailureKind kind, Violation violation, string details = "")
    {
        if (Rules.CountsAsFailure(kind, violation))
            Fail(kind, violation, details);
        else
            KeepIfAdvice(violation);
    }

    /// <summary>Throws a failed check to end the scenario if the check counts, and otherwise lets the scenario go on.</summary>
    public void ThrowUnlessExempt(FailureException failure)
    {
        if (CountsAsFailure(failure))
            throw failure;
        KeepIfAdvice(failure.Violation);
    }

    /// <summary>Keeps a violation for the report if it is the run's first violation of advice. Any other violation is ignored.</summary>
    public void KeepIfAdvice(Violation violation)
    {
        if (Advice is not null || !Rules.IsAdvice(violation))
            return;
        Advice = violation.WithTexts(ExceptionText.Shorten);
        // A Story event is a sentence for the report's account of the run. "tester" is the node on which the scenario runs.
        kernel.Trace.Record(kernel.Now, "tester", EventKind.Story, $"advice: {Advice.Text}");
    }

    /// <summary>Ends the run, unless it already has an end.</summary>
    public void Stop(RunEnd end)
    {
        if (_end is not null)
            return;
        _end = end;
        // Setting the end doesn't interrupt the running code, which may be in an endless loop. If a bug is already proven, that loop can't
        // change the verdict. So allow only a few more iterations, sends and saves, to stop the loop sooner.
        if (!Rules.ProvesBug(end))
            return;
        StepBudget.Limit(StepsAfterFailure);
        kernel.LoopLimits.LimitAfterFailure();
    }

    /// <summary>Ends the run with a failure and adds the failure to the trace, unless the run already has an end.</summary>
    public void Fail(FailureKind kind, string text, string details = "") => Fail(kind, new Violation(text), details);

    /// <inheritdoc cref="Fail(FailureKind, string, string)"/>
    public void Fail(FailureKind kind, Violation violation, string details = "")
    {
        if (_end is not null)
            return;
        var failure = RecordFailure(kind, violation, details);
        Stop(new RunEnd.Failed(failure));
    }

    /// <summary>Ends the run with a failed check of the scenario's own body, or as undecided if the check may rely on a suppressed
    /// fault.</summary>
    /// <remarks>Every check may rely on the faults that should be in force now. With <c>DependsOnEarlierFaults</c>, a check also relies on
    /// those that have already ended.</remarks>
    public void FailScenario(FailureException failure)
    {
        // If the failure is a timeout, tell the trace which of the scenario's waits has caused it.
        kernel.WaitRecorders?.Scenario.MarkOverdueByError(failure);
        // If the run has already failed, a mark for this check would mislead the report.
        if (_end is null)
            kernel.WaitRecorders?.Checks.MarkResultOf(failure);
        string? leftOutEarlier = failure.DependsOnEarlierFaults ? kernel.DeviationFilter?.FirstSuppressedFault : null;
        string? leftOut = leftOutEarlier ?? SuppressedFault?.ToString();
        if (leftOut is null)
            Fail(failure.Kind, failure.Violation);
        else
            Stop(new RunEnd.Undecided($"the failure may depend on a fault or step that was left out ({leftOut}): {failure.Message}"));
    }

    /// <summary>Ends a run that has done too much work in total, in events or in the submission's calls and loop iterations.</summary>
    /// <remarks>Call it only while the run has no end. Unlike <c>Fail</c>, it would otherwise still add its failure to the trace.</remarks>
    public void FailAtWorkLimit(string text)
    {
        var failure = RecordFailure(FailureKind.BusyLoop, new Violation(text), details: "");
        Stop(new RunEnd.OutOfWork(failure));
    }

    /// <summary>Ends a run in which the submission is stuck within one event, as in <c>while (true) { }</c> or an endless
    /// recursion.</summary>
    /// <param name="frames">The formatted stack trace of the stuck code.</param>
    public void FailInEndlessLoop(string text, string frames) => StopAtLoopInTurn(text, frames, kernel.LoopLimits.FirstEventOfTurn);

    /// <summary>Ends a run in which the submission has done too much within one event (a <i>turn</i>), as in a loop that sends without ever
    /// awaiting.</summary>
    public void FailAtLimitOfTurn(TurnOverrun overrun) => StopAtLoopInTurn(overrun.Text, overrun.Frames, overrun.FirstEvent);

    /// <summary>Ends a run in which events follow each other endlessly while virtual time stands still, as in a loop around
    /// <c>Task.Yield</c>.</summary>
    public void FailInLoopOfEvents(string text)
    {
        // This is called between two events, so an existing end stops the loop by itself, and is kept. For the same reason, the loop is not
        // on the stack, and the Finder supplies its location in place of a stack trace.
        if (_end is null)
            StopAtLoop(text, kernel.LoopLimits.Finder.DescribeAcrossEvents(), kernel.LoopLimits.FirstEventOfStandstill);
    }

    /// <summary>Runs the final checks of a run that has ended, so that no early end can hide a wrong answer.</summary>
    public void RunFinalChecks()
    {
        // A report names the phase that the scenario had announced, such as "the leader is cut off". Final checks belong to no phase.
        kernel.Announcer?.EndAll();
        // Not foreach, because a check may add further checks.
        for (int i = 0; i < _finalChecks.Count; i++)
        {
            var earlier = _end!;
            // No check can change these two ends: a scenario that was set up wrongly, and a proven bug.
            if (earlier is RunEnd.Aborted(SetupException) || Rules.ProvesBug(earlier))
                return;
            var found = RunFinalCheck(_finalChecks[i]);
            _end = Rules.AfterFinalCheck(earlier, found);
        }
    }

    // Runs a final check and returns its outcome. The check reports a failure through Stop, which ignores all but the first end, so _end is
    // cleared meanwhile. Grant and BeginTurn renew the limits against endless loops, because the run may have used them up.
    private RunEnd RunFinalCheck(Action check)
    {
        _end = null;
        StepBudget.Grant(kernel, options.StepLimitPerInstant);
        kernel.LoopLimits.BeginTurn();
        check();
        return _end ?? new RunEnd.Completed();
    }

    private void StopAtLoopInTurn(string text, string frames, int firstEvent)
    {
        // The code was still looping within one event, perhaps after the end was set. Keep a proven bug, or an exception of the suite or of
        // Labs. Replace any milder end, such as a budget that the loop has exceeded.
        if (_end is RunEnd.Aborted || Rules.ProvesBug(_end))
            return;
        _end = null;
        StopAtLoop(text, frames, firstEvent);
    }

    private void StopAtLoop(string text, string frames, int firstEvent)
    {
        // Runs are compared by the trace's hash, which must not depend on how long the loop ran. So restore the hash from when virtual time
        // stopped advancing (the standstill), and drop most of the loop's trace entries, which begin at the number firstEvent.
        kernel.Trace.RollBackLoop(firstEvent, kernel.LoopLimits.HashBeforeStandstill);
        var failure = RecordFailure(FailureKind.BusyLoop, new Violation(text), frames);
        Stop(new RunEnd.Looped(failure));
    }

    // Adds a failure and its context to the trace, without ending the run.
    private Failure RecordFailure(FailureKind kind, Violation violation, string details)
    {
        KeepIfAdvice(violation);
        // Some events enter the trace only if they explain a failure. A lack of progress needs the waits that are still open, and a wrong
        // answer needs the call whose result was being checked. WaitRecorders is null unless the run records events for a report.
        if (kind == FailureKind.Liveness)
            kernel.WaitRecorders?.InsertAtStall();
        if (kind == FailureKind.Safety)
            kernel.WaitRecorders?.Calls.InsertCheckedCall(kernel.Now, kernel.Trace.Causes.Current);
        kernel.Trace.Record(kernel.Now, "world", EventKind.Failure, violation.ToString());
        QueuedCalls.RecordInTrace(kernel);
        return Failure.Of(kind, violation.WithTexts(ExceptionText.Shorten), TimeSpan.FromTicks(kernel.Now), ExceptionText.Shorten(details));
    }
}
