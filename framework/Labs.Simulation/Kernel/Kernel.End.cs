namespace Labs.Simulation;

/// <content>Ends a run. However it has stopped, its histories are checked.</content>
internal sealed partial class Kernel
{
    private readonly List<Action> _checksAtEnd = [];

    /// <summary>Whether the failure is that the run has reached its total of events or steps.</summary>
    public bool HasReachedTotal { get; private set; }

    /// <summary>Whether a step of a search has made the trial large.</summary>
    public bool IsLarge { get; set; }

    /// <summary>The first rule of advice that the run has broken; null if there is none.</summary>
    public Violation? Advice { get; private set; }

    public bool HasChecksAtEnd => _checksAtEnd.Count > 0;

    // Whether the run has a failure that neither a tolerance, nor a rule of advice, nor the size of the trial can excuse.
    private bool HasProvenBug => Failure is { Kind: not (FailureKind.Liveness or FailureKind.Budget) } failure
        && !HasReachedTotal && Counts(failure.Kind, failure.Violation);

    public void AddCheckAtEnd(Action check) => _checksAtEnd.Add(check);

    /// <summary>Whether a failed check counts against the submission. Advice doesn't, nor does a budget in a large trial.</summary>
    public bool Counts(FailureKind kind, Violation violation) => !IsAdvice(violation) && !(kind == FailureKind.Budget && IsLarge);

    /// <summary>Reports a failed check after which the scenario could go on. The run ends only if the check counts.</summary>
    public void Report(FailureKind kind, Violation violation, string details = "")
    {
        if (Counts(kind, violation))
            Fail(kind, violation, details);
        else
            NoteAdvice(violation);
    }

    /// <summary>Ends the scenario with a failed check if it counts, and otherwise lets the scenario go on.</summary>
    public void ThrowIfCounts(FailureException failure)
    {
        if (Counts(failure.Kind, failure.Violation))
            throw failure;
        NoteAdvice(failure.Violation);
    }

    /// <summary>Keeps a violation for the report, if it is the run's first advice.</summary>
    public void NoteAdvice(Violation violation)
    {
        if (Advice is not null || !IsAdvice(violation))
            return;
        Advice = violation.WithTexts(ExceptionText.Shorten);
        Trace.Note(Now, "tester", EventKind.Story, $"advice: {Advice.Text}");
    }

    private bool IsAdvice(Violation violation) => _options.AdviceRules.Contains(violation.Rule);

    // A bug that a check proves replaces the earlier end. That includes an exception of the scenario, which a wrong answer may have caused.
    private void CheckAtEnd()
    {
        for (int i = 0; i < _checksAtEnd.Count && Error is not SetupException && !HasProvenBug; i++)
        {
            var before = (Failure, Inconclusive, Error, HasReachedTotal);
            Reopen();
            StepBudget.Grant(this, _options.StepLimitPerInstant);
            _checksAtEnd[i]();
            _isOver = true;
            bool isExcused = Failure is { } found && !Counts(found.Kind, found.Violation);
            bool hadStopped = before is not (null, null, null, _);
            if (isExcused || (hadStopped && !HasProvenBug))
                (Failure, Inconclusive, Error, HasReachedTotal) = before;
        }
    }

    private void Reopen()
    {
        Failure = null;
        Inconclusive = null;
        Error = null;
        HasReachedTotal = false;
        _isOver = false;
    }
}
