namespace Labs.Simulation;

/// <content>Judges a run that is over. An end that may be excused must not hide a wrong answer or an endless loop.</content>
internal sealed partial class Kernel
{
    private readonly List<Action> _checksAtEnd = [];

    /// <summary>Whether the failure is that the run has reached its total of events or steps.</summary>
    public bool HasReachedTotal { get; private set; }

    /// <summary>The reason why a check at the end was undecided after a failure; null if none was.</summary>
    public string? UndecidedAtEnd { get; private set; }

    public bool HasChecksAtEnd => _checksAtEnd.Count > 0;

    // Whether the run has a failure that neither a tolerance, nor a rule of advice, nor the size of the trial can excuse.
    private bool HasProvenBug => Failure is { Kind: not (FailureKind.Liveness or FailureKind.Budget) } failure
        && !HasReachedTotal && !_options.AdviceRules.Contains(failure.Rule);

    public void AddCheckAtEnd(Action check) => _checksAtEnd.Add(check);

    private void CheckAtEnd()
    {
        for (int i = 0; i < _checksAtEnd.Count && Error is null && !HasProvenBug; i++)
        {
            var before = (Failure, Inconclusive, HasReachedTotal);
            Reopen();
            StepBudget.Grant(this, _options.StepLimitPerInstant);
            _checksAtEnd[i]();
            _isOver = true;
            if (HasProvenBug || before is (null, null, _))
                continue;
            UndecidedAtEnd ??= Inconclusive;
            (Failure, Inconclusive, HasReachedTotal) = before;
        }
    }

    private void Reopen() => (Failure, Inconclusive, HasReachedTotal, _isOver) = (null, null, false, false);
}
