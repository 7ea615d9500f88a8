namespace Labs.Simulation;

/// <summary>Decides how a run ends. Whatever can stop a run reports here, and the kernel runs events until there is an end.</summary>
/// <remarks>
/// <para>The first end stays, because later ones are usually its consequences. But grading tolerates some ends, such as a few timeouts, and
/// a proven bug must not hide behind one of them. So such an end is replaced if the code then loops endlessly, or if a <i>final check</i>
/// fails: a check that runs after any end, such as that of the clients' history.</para>
/// <para>Two kinds of failed check don't count (<see cref="EndRules"/>). A lab's rule may be only <i>advice</i>. And budgets, such as that
/// of messages, don't apply once the scenario has made the trial <i>large</i>, which is a stress test.</para>
/// <para>A change must never let a run that has stopped early look like one that has completed.</para>
/// </remarks>
internal sealed class RunJudge(Kernel kernel, WorldOptions options)
{
    private const int StepsAfterFailure = 100_000;

    private readonly List<Action> _finalChecks = [];
    private readonly List<Fault> _faults = [];

    // Code that has left the simulation reads this on another thread.
    private volatile RunEnd? _end;

    /// <summary>The end of the run; null while its events or one of its final checks run.</summary>
    public RunEnd? End => _end;

    public EndRules Rules { get; private set; } = new(options.AdviceRules, IsLarge: false);

    /// <summary>The first rule of advice that the run has broken; null if there is none.</summary>
    public Violation? Advice { get; private set; }

    public QueuedCalls QueuedCalls { get; } = new();

    public bool HasFinalChecks => _finalChecks.Count > 0;

    /// <summary>A fault that would be in force now if it had not been left out; null if there is none.</summary>
    public Fault? SuppressedFault
    {
        get
        {
            // Invariants ask after each event, so the list is searched only if a fault can be missing: while a failure is being shrunk, or
            // after the scenario has gone on despite advice.
            bool canSuppress = kernel.Deviations is not null || Advice is not null;
            return canSuppress ? _faults.Find(fault => fault.IsSuppressed) : null;
        }
    }

    public void MakeLarge() => Rules = Rules with { IsLarge = true };

    public void AddFinalCheck(Action check) => _finalChecks.Add(check);

    /// <summary>Adds a fault that a scenario may inject, and that its checks may rely on.</summary>
    public Fault AddFault(Func<string> describe)
    {
        var fault = new Fault(describe);
        _faults.Add(fault);
        return fault;
    }

    /// <summary>Whether a failed check counts against the submission.</summary>
    public bool Counts(FailureException failure) => Rules.Counts(failure.Kind, failure.Violation);

    /// <summary>Reports a failed check after which the scenario could go on. The run ends only if the check counts.</summary>
    public void Report(FailureKind kind, Violation violation, string details = "")
    {
        if (Rules.Counts(kind, violation))
            Fail(kind, violation, details);
        else
            NoteAdvice(violation);
    }

    /// <summary>Ends the scenario with a failed check if it counts, and otherwise lets the scenario go on.</summary>
    public void ThrowIfCounts(FailureException failure)
    {
        if (Counts(failure))
            throw failure;
        NoteAdvice(failure.Violation);
    }

    /// <summary>Keeps a violation for the report, if it is the run's first advice.</summary>
    public void NoteAdvice(Violation violation)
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
        // The failed code may be in an endless loop. If that can't change the verdict, it is stopped after fewer steps.
        if (!Rules.ProvesBug(end))
            return;
        StepBudget.Limit(StepsAfterFailure);
        kernel.LoopLimits.LimitAfterFailure();
    }

    /// <summary>Ends the run with a failure, and adds it to the trace.</summary>
    public void Fail(FailureKind kind, string text, string details = "") => Fail(kind, new Violation(text), details);

    /// <inheritdoc cref="Fail(FailureKind, string, string)"/>
    public void Fail(FailureKind kind, Violation violation, string details = "")
    {
        if (_end is not null)
            return;
        var failure = NoteFailure(kind, violation, details);
        Stop(new RunEnd.Failed(failure));
    }

    /// <summary>Ends the run with a failure that the scenario reports.</summary>
    /// <remarks>If the failure may depend on a fault that was left out, it proves nothing, and the run is undecided.</remarks>
    public void FailScenario(FailureException failure)
    {
        kernel.Waits?.Scenario.EndBy(failure);
        string? leftOutEarlier = failure.DependsOnEarlierFaults ? kernel.Deviations?.FirstSuppressedFault : null;
        string? leftOut = leftOutEarlier ?? SuppressedFault?.ToString();
        if (leftOut is null)
            Fail(failure.Kind, failure.Violation);
        else
            Stop(new RunEnd.Undecided($"the failure may depend on a fault or step that was left out ({leftOut}): {failure.Message}"));
    }

    /// <summary>Ends a run that has reached the limit on all its events, or on all the computation of the submission.</summary>
    public void FailAtTotal(string text)
    {
        var failure = NoteFailure(FailureKind.BusyLoop, new Violation(text), details: "");
        Stop(new RunEnd.OutOfWork(failure));
    }

    /// <summary>Ends a run whose thread will never return from the submission's code.</summary>
    public void FailInEndlessLoop(string text, string frames) => StopInTurn(text, frames, kernel.LoopLimits.FirstEventOfTurn);

    /// <summary>Ends a run whose thread was stopped because code has done too much between two awaits.</summary>
    public void FailAtLimitOfTurn(Overrun overrun) => StopInTurn(overrun.Text, overrun.Frames, overrun.FirstEvent);

    /// <summary>Ends a run whose events keep virtual time from passing.</summary>
    public void FailInLoopOfEvents(string text)
    {
        if (_end is null)
            StopAtLoop(text, kernel.LoopLimits.Finder.DescribeAcrossEvents(), kernel.LoopLimits.FirstEventOfStandstill);
    }

    /// <summary>Runs the final checks of a run that has ended, so that no early end can hide a wrong answer.</summary>
    public void RunFinalChecks()
    {
        // These checks are about the whole run, so a report must not name the scenario's last phase.
        kernel.Announcer?.EndAll();
        // A check may add further checks.
        for (int i = 0; i < _finalChecks.Count; i++)
        {
            var earlier = _end!;
            if (earlier is RunEnd.Aborted(SetupException) || Rules.ProvesBug(earlier))
                return;
            var found = EndOf(_finalChecks[i]);
            _end = Rules.AfterFinalCheck(earlier, found);
        }
    }

    // A final check reports in the same ways as any other check, so the run has no end while it runs.
    private RunEnd EndOf(Action check)
    {
        _end = null;
        StepBudget.Grant(kernel, options.StepLimitPerInstant);
        kernel.LoopLimits.BeginTurn();
        check();
        return _end ?? new RunEnd.Completed();
    }

    private void StopInTurn(string text, string frames, int firstEvent)
    {
        // The loop itself may have ended the run in a milder way, for example at a budget.
        if (_end is RunEnd.Aborted || Rules.ProvesBug(_end))
            return;
        _end = null;
        StopAtLoop(text, frames, firstEvent);
    }

    private void StopAtLoop(string text, string frames, int firstEvent)
    {
        kernel.Trace.CutLoop(firstEvent, kernel.LoopLimits.HashBeforeStandstill);
        var failure = NoteFailure(FailureKind.BusyLoop, new Violation(text), frames);
        Stop(new RunEnd.Looped(failure));
    }

    private Failure NoteFailure(FailureKind kind, Violation violation, string details)
    {
        NoteAdvice(violation);
        // The trace gets the waits that are still open, or the call whose result is wrong, only now that they matter.
        if (kind == FailureKind.Liveness)
            kernel.Waits?.InsertAtStall();
        if (kind == FailureKind.Safety)
            kernel.Waits?.Calls.InsertCheckedCall();
        kernel.Trace.Record(kernel.Now, "world", EventKind.Failure, violation.ToString());
        QueuedCalls.Note(kernel);
        return Failure.Of(kind, violation.WithTexts(ExceptionText.Shorten), TimeSpan.FromTicks(kernel.Now), ExceptionText.Shorten(details));
    }
}
