using System.Numerics;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Finds a failure to show long before a grade ends: the first one that is certain to cost points.</summary>
/// <remarks>Which one that is depends on the failures of earlier commands. The grade's result does not.</remarks>
internal sealed class FirstFailure
{
    private const int TrialsOfShortGrade = 150;

    // The first round has the trials that failed before, and the last one the scenarios whose failures are not shown early.
    private const int FirstRound = 0;
    private const int LastRound = int.MaxValue;

    private readonly GradeRequest _request;
    private readonly Dictionary<string, TrialTally> _tallies = [];
    private readonly HashSet<(string Scenario, ulong Seed)> _failedLastTime = [];
    private readonly Dictionary<string, int> _placesInSuite;
    private bool _isFound;
    private FailedTrial? _toShow;

    /// <summary>Prepares the search.</summary>
    /// <param name="remembered">The seeds that failed in earlier commands.</param>
    public FirstFailure(GradeRequest request, RememberedSeeds remembered)
    {
        _request = request;
        _placesInSuite = request.Scenarios.Index().ToDictionary(one => one.Item.Name, one => one.Index);
        // A student who grades only an optional part, or only own tests, wants to see their failures.
        bool givesPoints = request.Scenarios.Any(scenario => scenario.Points > 0);
        foreach (var scenario in request.Scenarios)
        {
            if (scenario.IsHidden || (givesPoints && scenario.Points == 0)) continue;
            _tallies[scenario.Name] = TrialTally.Empty;
            // The first trials of all scenarios have the same seed.
            foreach (ulong seed in remembered.Of(request.Suite.Suite.Lab.Name, scenario.SeedName))
                _failedLastTime.Add((scenario.Name, seed));
        }
    }

    /// <summary>Prints the failure, while other trials go on. The function runs a trial again, traced.</summary>
    public required Action<FailedTrial, Func<TrialRequest, TrialResult>> Show { get; init; }

    /// <summary>Whether a grade shows a failure early. A bug can make even a few trials slow, and a student waits for them.</summary>
    public static bool IsUsefulFor(GradeRequest request, bool isOwnWork) =>
        request.Scenarios.Sum(request.TrialsOf) > (isOwnWork ? 1 : TrialsOfShortGrade);

    /// <summary>Returns when a trial should run. Each round has twice as many trials of every scenario, in the suite's order.</summary>
    public (int Round, int Scenario) SortKeyOf(TrialRequest trial) => (RoundOf(trial), _placesInSuite[trial.Scenario]);

    /// <summary>Records a finished trial. Only one thread at a time may call this.</summary>
    public void Add(Scenario scenario, TrialResult result)
    {
        if (_isFound || !_tallies.TryGetValue(scenario.Name, out var before)) return;
        var tally = before.Add(result);
        _tallies[scenario.Name] = tally;

        // A part that is not written yet fails at once, and would hide the bug in the part that the student works on.
        if (result.Verdict != Verdict.Failed || result.IsUnwritten() || !_request.HasLost(scenario, tally)) return;
        _isFound = true;
        _toShow = new FailedTrial(scenario, result);
    }

    /// <summary>Returns the failure to the first thread that asks after it was found; otherwise null.</summary>
    public FailedTrial? Take() => Interlocked.Exchange(ref _toShow, null);

    private int RoundOf(TrialRequest trial)
    {
        if (!_tallies.ContainsKey(trial.Scenario)) return LastRound;
        if (_failedLastTime.Contains((trial.Scenario, trial.Seed))) return FirstRound;
        return FirstRound + 1 + BitOperations.Log2((uint)trial.Number + 1);
    }
}

/// <summary>A trial that has failed, and its scenario.</summary>
internal sealed record FailedTrial(Scenario Scenario, TrialResult Result);
