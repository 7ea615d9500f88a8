namespace Labs.Simulation;

/// <summary>Decides how a run ends. Everything that can stop a run reports to this class, and the kernel runs events until
/// <see cref="End"/> is set.</summary>
/// <remarks>
/// <para>The first end normally wins, because later ones are usually its consequences. But grading tolerates some ends, such as a few
/// timeouts, and a proven bug must not hide behind one of them. So such an end is replaced if the code then loops endlessly, or if a
/// <i>final check</i> fails: a check that runs after the last event, such as that of the clients' history.</para>
/// <para>Two kinds of failed check don't count against the submission (<see cref="EndRules"/>). A lab's rule may be only <i>advice</i>,
/// which costs no points. And budgets, such as that of messages, don't apply once the scenario has made the trial <i>large</i>, which means
/// a stress test. <see cref="FailUnlessExempt"/> and <see cref="ThrowUnlessExempt"/> let the run continue after such a check, whereas
/// <c>Fail</c> always ends it.</para>
/// <para>A change must never let a run that has stopped early look like one that has completed.</para>
/// </remarks>
internal sealed class RunJudge(Kernel kernel, WorldOptions options)
{
    // A step is a method call or a loop iteration of the submission.
    private const int StepsAfterFailure = 100_000;

    private readonly List<Action> _finalChecks = [];
    private readonly List<Fault> _faults = [];

    // Volatile, because a submission's code that has escaped from the simulation's thread reads this on another thread.
    private volatile RunEnd? _end;

    /// <summary>The end of the run; null while the run is in progress, and again while a final check runs.</summary>
    public RunEnd? End => _end;

    public EndRules Rules { get; private set; } = new(options.AdviceRules, IsLarge: false);

    /// <summary>The run's first violation of a rule that is only advice; null if there is none.</summary>
    public Violation? Advice { get; private set; }

    public QueuedCalls QueuedCalls { get; } = new();

    public bool HasFinalChecks => _finalChecks.Count > 0;

    /// <summary>A fault that the scenario believes to be in force now, but that has been left out of the run; null if there is
    /// none.</summary>
    public Fault? SuppressedFault
    {
        get
        {
            // Invariants read this after every event, so search the list only if a fault can be missing. That is so while a failure is
            // being shrunk, when Deviations says what to leave out. It is also so after an advisory timeout, because the progress that the
            // scenario waited for in vain is registered as a suppressed fault.
            bool canSuppress = kernel.DeviationFilter is not null || Advice is not null;
            return canSuppress ? _faults.Find(fault => fault.IsSuppressed) : null;
        }
    }

    public void MakeLarge() => Rules = Rules with { IsLarge = true };

    public void AddFinalCheck(Action check) => _finalChecks.Add(check);

    /// <summary>Registers a fault that a scenario may inject and rely on, so that <see cref="SuppressedFault"/> considers it.</summary>
    public Fault AddFault(Func<string> describe)
    {
        var fault = new Fault(describe);
        _faults.Add(fault);
        return fault;
    }

    /// <summary>Whether a failed check counts against the submission.</summary>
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
        kernel.Trace.Record(kernel.Now, "tester", EventKind.Story, $"advice: {Advice.Text}");
    }

    /// <summary>Ends the run, unless it already has an end.</summary>
    public void Stop(RunEnd end)
    {
        if (_end is not null)
            return;
        _end = end;
        // Setting the end doesn't interrupt the running code, which may be in an endless loop. If a bug is already proven, that loop can't
        // change the verdict, so lower the limits to stop it sooner.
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

    /// <summary>Ends the run with a failed check of the scenario's own body.</summary>
    /// <remarks>Shrinking repeats a failed run with some faults left out. Even correct code may then fail a check that relies on such a
    /// fault, so the run is undecided instead. Some checks rely only on the current faults, and others on earlier faults too.</remarks>
    public void FailScenario(FailureException failure)
    {
        // If the failure is a timeout, tell the trace which of the scenario's waits has caused it.
        kernel.WaitRecorders?.Scenario.MarkOverdueByError(failure);
        string? leftOutEarlier = failure.DependsOnEarlierFaults ? kernel.DeviationFilter?.FirstSuppressedFault : null;
        string? leftOut = leftOutEarlier ?? SuppressedFault?.ToString();
        if (leftOut is null)
            Fail(failure.Kind, failure.Violation);
        else
            Stop(new RunEnd.Undecided($"the failure may depend on a fault or step that was left out ({leftOut}): {failure.Message}"));
    }

    /// <summary>Ends a run that has reached the limit on its total of events, or on the submission's total of steps.</summary>
    public void FailAtWorkLimit(string text)
    {
        var failure = RecordFailure(FailureKind.BusyLoop, new Violation(text), details: "");
        Stop(new RunEnd.OutOfWork(failure));
    }

    /// <summary>Ends a run whose thread is stuck in an endless loop or recursion of the submission.</summary>
    /// <param name="frames">The formatted stack trace of the stuck code.</param>
    public void FailInEndlessLoop(string text, string frames) => StopInTurn(text, frames, kernel.LoopLimits.FirstEventOfTurn);

    /// <summary>Ends a run whose thread was stopped because code has done too much, such as sending, in one <i>turn</i>: the execution of a
    /// single event, from one await to the next.</summary>
    public void FailAtLimitOfTurn(TurnOverrun overrun) => StopInTurn(overrun.Text, overrun.Frames, overrun.FirstEvent);

    /// <summary>Ends a run in which events follow each other endlessly while virtual time stands still, as in a loop around
    /// <c>Task.Yield</c>.</summary>
    public void FailInLoopOfEvents(string text)
    {
        if (_end is null)
            StopAtLoop(text, kernel.LoopLimits.Finder.DescribeAcrossEvents(), kernel.LoopLimits.FirstEventOfStandstill);
    }

    /// <summary>Runs the final checks of a run that has ended, so that no early end can hide a wrong answer.</summary>
    public void RunFinalChecks()
    {
        // These checks are about the whole run, so close the scenario's phases, or a report would name the last phase.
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

    // Runs a final check and returns its outcome. The check reports through Stop like any other, and Stop ignores all but the first end, so
    // the end is cleared meanwhile. The check also gets fresh loop limits, because the run may have used them up.
    private RunEnd RunFinalCheck(Action check)
    {
        _end = null;
        StepBudget.Grant(kernel, options.StepLimitPerInstant);
        kernel.LoopLimits.BeginTurn();
        check();
        return _end ?? new RunEnd.Completed();
    }

    private void StopInTurn(string text, string frames, int firstEvent)
    {
        // The loop itself may already have ended the run in a milder way, for example by exceeding a budget. Replace such an end.
        if (_end is RunEnd.Aborted || Rules.ProvesBug(_end))
            return;
        _end = null;
        StopAtLoop(text, frames, firstEvent);
    }

    private void StopAtLoop(string text, string frames, int firstEvent)
    {
        // Drop most of the loop's events and roll back the trace's hash, so that the result doesn't depend on how long the loop ran.
        // firstEvent is the number of the trace event with which the loop began.
        kernel.Trace.RollBackLoop(firstEvent, kernel.LoopLimits.HashBeforeStandstill);
        var failure = RecordFailure(FailureKind.BusyLoop, new Violation(text), frames);
        Stop(new RunEnd.Looped(failure));
    }

    // Adds a failure and its context to the trace, without ending the run.
    private Failure RecordFailure(FailureKind kind, Violation violation, string details)
    {
        KeepIfAdvice(violation);
        // Some events enter the trace only if they explain a failure: for a stall, the waits that are still open, and for a wrong answer,
        // the call whose result was being checked. Waits is null in an untraced run.
        if (kind == FailureKind.Liveness)
            kernel.WaitRecorders?.InsertAtStall();
        if (kind == FailureKind.Safety)
            kernel.WaitRecorders?.Calls.InsertCheckedCall();
        kernel.Trace.Record(kernel.Now, "world", EventKind.Failure, violation.ToString());
        QueuedCalls.RecordInTrace(kernel);
        return Failure.Of(kind, violation.WithTexts(ExceptionText.Shorten), TimeSpan.FromTicks(kernel.Now), ExceptionText.Shorten(details));
    }
}
