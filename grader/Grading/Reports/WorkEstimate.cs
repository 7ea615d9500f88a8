using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Estimates the share of a grade's work that is done, in events.</summary>
/// <remarks>A count of trials would mislead: one flood costs as much as a hundred other trials, and then ends its scenario.</remarks>
/// <param name="request">The submission and the options.</param>
internal sealed class WorkEstimate(GradeRequest request)
{
    // Starting a trial costs about as much as this many events.
    private const int EventsOfStart = 200;

    // Neighbours in a suite need the same code. So a scenario that has not begun probably fares like this many before it.
    private const int Neighbours = 5;

    private readonly Dictionary<string, ScenarioWork> _scenarios =
        request.Scenarios.ToDictionary(scenario => scenario.Name, scenario => new ScenarioWork(request, scenario));

    private readonly List<ScenarioWork> _begun = [];

    /// <summary>The share of the work that is done, from 0 to 1. It never falls.</summary>
    public double Share { get; private set; }

    /// <summary>Records a trial that has ended; the result is null for a repetition or a skipped trial.</summary>
    public void Add(Scenario scenario, TrialResult? result)
    {
        var work = _scenarios[scenario.Name];
        if (result is not null && work.Trials == 0) _begun.Add(work);
        work.Add(result);
        if (_begun.Count == 0) return;

        double done = _begun.Sum(one => one.Done);
        Share = Math.Max(Share, done / (done + _begun.Sum(one => one.Left) + WorkNotBegun()));
    }

    private double WorkNotBegun()
    {
        if (_begun.Count == _scenarios.Count) return 0;
        var waiting = _scenarios.Values.Where(one => one.Trials == 0).ToList();
        int trials = waiting.Sum(one => one.Waiting);
        return _begun.TakeLast(Neighbours).Average(like => like.IsEnding ? waiting.Count * (like.Done + like.Left) : trials * like.Mean);
    }

    private sealed class ScenarioWork(GradeRequest request, Scenario scenario)
    {
        private readonly List<TrialResult> _failures = [];
        private TrialTally _tally = TrialTally.Empty;

        // The trials and repetitions that have neither run nor been skipped.
        public int Waiting { get; private set; } = request.TrialsOf(scenario) + RepeatCheck.CountOf(request.TrialsOf(scenario));

        public long Trials => _tally.Count;

        public double Done { get; private set; }

        public double Mean => Done / Trials;

        public bool IsEnding { get; private set; }

        public double Left
        {
            get
            {
                double untilEnd = IsEnding ? (double)LostScenario.FailuresLeft(_failures) * Trials / _failures.Count : Waiting;
                return Math.Min(Waiting, untilEnd) * Mean;
            }
        }

        public void Add(TrialResult? result)
        {
            Waiting = Math.Max(0, Waiting - 1);
            if (result is null) return;
            Done += EventsOfStart + result.Run.Events;
            _tally = _tally.Add(result);
            if (result.Verdict != Verdict.Failed || !request.MayEndEarly(scenario)) return;
            if (!LostScenario.HasFailedEnough(_failures)) _failures.Add(result);
            bool hasOnlyLongFailures = _tally.Failed == Trials && LostScenario.IsLongFailure(result);
            IsEnding = hasOnlyLongFailures || request.HasLost(scenario, _tally);
        }
    }
}
