using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Estimates the fraction of a grade's work that is done, in events.</summary>
/// <remarks>A count of trials would mislead: a trial that floods the network with messages costs as much as a hundred others, and then ends
/// its scenario.</remarks>
internal sealed class WorkEstimate(GradeRequest request)
{
    // Starting a trial costs about as much as this many events.
    private const int EventsOfStart = 200;

    // Neighbours in a suite need the same code. So a scenario that has not begun probably fares like this many before it.
    private const int Neighbours = 5;

    private readonly Dictionary<string, ScenarioWork> _scenarios =
        request.Scenarios.ToDictionary(scenario => scenario.Name, scenario => new ScenarioWork(request, scenario));

    private readonly List<ScenarioWork> _begun = [];

    /// <summary>The fraction of the work that is done, from 0 to 1. It never falls.</summary>
    public double FractionDone { get; private set; }

    /// <summary>Records a trial that has ended; the result is null for a repetition or a skipped trial.</summary>
    public void Add(Scenario scenario, TrialResult? result)
    {
        var work = _scenarios[scenario.Name];
        if (result is not null && work.Trials == 0) _begun.Add(work);
        work.Add(result);
        if (_begun.Count == 0) return;

        double done = _begun.Sum(begun => begun.EventsDone);
        double total = done + _begun.Sum(begun => begun.EventsLeft) + EventsNotBegun();
        FractionDone = Math.Max(FractionDone, done / total);
    }

    // Averages one guess for each neighbour. If the neighbour will end early, each waiting scenario costs as much as that whole scenario.
    // Otherwise, each waiting run costs as much as the neighbour's mean trial.
    private double EventsNotBegun()
    {
        if (_begun.Count == _scenarios.Count) return 0;
        var waiting = _scenarios.Values.Where(work => work.Trials == 0).ToList();
        int runs = waiting.Sum(work => work.RunsLeft);
        return _begun.TakeLast(Neighbours)
            .Average(like => like.WillEndEarly ? waiting.Count * (like.EventsDone + like.EventsLeft) : runs * like.EventsPerTrial);
    }

    private sealed class ScenarioWork(GradeRequest request, Scenario scenario)
    {
        private readonly List<TrialResult> _failures = [];
        private TrialTally _tally = TrialTally.Empty;

        // The trials and repetitions that have neither run nor been skipped.
        public int RunsLeft { get; private set; } = request.TrialsOf(scenario) + RepeatCheck.CountOf(request.TrialsOf(scenario));

        // The trials that have a result.
        public long Trials => _tally.Count;

        public double EventsDone { get; private set; }

        public double EventsPerTrial => EventsDone / Trials;

        // Whether the scenario will probably stop before its last trial, because it has lost its points or has only long failures.
        public bool WillEndEarly { get; private set; }

        public double EventsLeft
        {
            get
            {
                // For example, if 2 of 10 trials have failed, and 3 more failures end the scenario, about 15 more trials will run.
                double runsUntilEnd = WillEndEarly
                    ? (double)LostScenario.FailuresLeft(_failures) * Trials / _failures.Count
                    : RunsLeft;
                return Math.Min(RunsLeft, runsUntilEnd) * EventsPerTrial;
            }
        }

        public void Add(TrialResult? result)
        {
            RunsLeft = Math.Max(0, RunsLeft - 1);
            if (result is null) return;
            EventsDone += EventsOfStart + result.Run.Events;
            _tally = _tally.Add(result);
            if (result.Verdict != Verdict.Failed || !request.MayEndEarly(scenario)) return;
            if (!LostScenario.HasFailedEnough(_failures)) _failures.Add(result);
            bool hasOnlyLongFailures = _tally.Failed == Trials && LostScenario.IsLongFailure(result);
            WillEndEarly = hasOnlyLongFailures || request.HasLost(scenario, _tally);
        }
    }
}
