using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Estimates how much of a grade is done, for the progress bar.</summary>
/// <remarks>
/// <para>Counting trials would mislead, because a trial that floods the network with messages costs as much as a hundred others. So work is
/// measured in simulated events.</para>
/// <para>A scenario may also <i>end early</i>. Once its failures have cost it its points, it goes on only until it has enough failures for
/// the report, or until the failures have used up a budget of work. <see cref="LostScenario"/> has these limits.</para>
/// <para>A scenario that has begun is extrapolated from its own trials. The others are extrapolated from the scenarios that began most
/// recently. Nothing but the display depends on the estimate.</para>
/// </remarks>
internal sealed class WorkEstimate(GradeRequest request)
{
    // Starting a trial costs about as much as this many events.
    private const int EventsOfStart = 200;

    // Neighbouring scenarios of a suite test the same code. So those that have not begun probably behave like the last few that have.
    private const int NeighbourCount = 5;

    private readonly Dictionary<string, ScenarioWork> _scenarios =
        request.Scenarios.ToDictionary(scenario => scenario.Name, scenario => new ScenarioWork(request, scenario));

    // The scenarios that have a result, in the order of their first results.
    private readonly List<ScenarioWork> _begun = [];

    /// <summary>The fraction of the work that is done, from 0 to 1. It never falls.</summary>
    public double FractionDone { get; private set; }

    /// <summary>Records a trial that has ended.</summary>
    /// <param name="result">Null for a skipped trial, and for a <i>repetition</i>, the second run that some trials get to check
    /// determinism.</param>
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

    // Estimates the events of the scenarios that have not begun. Each neighbour gives one guess, and the guesses are averaged:
    // - If the neighbour will end early, each waiting scenario costs as much as the whole neighbour.
    // - Otherwise, each run of the waiting scenarios costs as much as the neighbour's average trial.
    private double EventsNotBegun()
    {
        if (_begun.Count == _scenarios.Count) return 0;
        var waiting = _scenarios.Values.Where(work => work.Trials == 0).ToList();
        int runs = waiting.Sum(work => work.RunsLeft);
        return _begun.TakeLast(NeighbourCount)
            .Average(neighbour => neighbour.WillEndEarly
                ? waiting.Count * (neighbour.EventsDone + neighbour.EventsLeft)
                : runs * neighbour.EventsPerTrial);
    }

    private sealed class ScenarioWork(GradeRequest request, Scenario scenario)
    {
        // The first failed trials, up to as many as end the scenario. EventsLeft divides by their number, so the list must not be empty if
        // WillEndEarly is true.
        private readonly List<TrialResult> _failures = [];

        private TrialTally _tally = TrialTally.Empty;

        // The trials and repetitions that have neither run nor been skipped.
        public int RunsLeft { get; private set; } = request.TrialsOf(scenario) + RepeatCheck.CountOf(request.TrialsOf(scenario));

        // The trials that have a result.
        public long Trials => _tally.Count;

        public double EventsDone { get; private set; }

        public double EventsPerTrial => EventsDone / Trials;

        // Whether the scenario will probably stop before its last trial.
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
            // The rest predicts an early end, which needs a failure and a request that permits skipping trials.
            if (result.Verdict != Verdict.Failed || !request.MayEndEarly(scenario)) return;
            if (!LostScenario.HasFailedEnough(_failures)) _failures.Add(result);
            // A failure is "long" if a few like it use up the budget of work. If every trial has failed and the latest failure is long,
            // expect an early end even before the points are lost.
            bool looksHopeless = _tally.Failed == Trials && LostScenario.IsLongFailure(result);
            WillEndEarly = looksHopeless || request.HasLost(scenario, _tally);
        }
    }
}
