using System.Numerics;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Picks the failure to show a student while a grade is still running: the first that is certain to cost points.</summary>
/// <remarks>
/// <para>A scenario may tolerate a few timeouts, so not every failed trial qualifies. This class counts each scenario's results until one
/// scenario has lost its points. It also defines an order of the trials that finds a failure soon (<see cref="SortKeyOf"/>).</para>
/// <para>The order, and so the chosen failure, depends on which seeds failed in earlier commands. The grade's result must not.</para>
/// </remarks>
internal sealed class FirstFailure
{
    // A grade of up to this many trials shows no early failure, unless it is of the student's own work.
    private const int TrialsOfShortGrade = 150;

    // A round is a group of trials that start before those of the next round. The first round has the trials that failed in earlier
    // commands. The last round has the scenarios whose failures are never shown early.
    private const int FirstRound = 0;
    private const int LastRound = int.MaxValue;

    private readonly GradeRequest _request;

    // The counts of results so far, by scenario name. Only the scenarios whose failures may be shown early have an entry.
    private readonly Dictionary<string, TrialTally> _tallies = [];

    // Unless the seeds are secret, trial 0 has the same seed in every scenario. So a seed alone does not identify a trial.
    private readonly HashSet<(string Scenario, ulong Seed)> _failedLastTime = [];
    private readonly Dictionary<string, int> _positionsInSuite;

    // Take clears _toShow, but this flag stays set, so that no second failure is chosen.
    private bool _isFound;
    private FailedTrial? _toShow;

    /// <summary>Decides which of the requested scenarios may have a failure shown early.</summary>
    /// <param name="remembered">The seeds that failed in earlier commands.</param>
    public FirstFailure(GradeRequest request, RememberedSeeds remembered)
    {
        _request = request;
        _positionsInSuite = request.Scenarios.Index().ToDictionary(entry => entry.Item.Name, entry => entry.Index);
        // A scenario without points is normally not worth showing. But if no scenario has points, the student is grading only an optional
        // part or their own tests, and wants to see those failures.
        bool givesPoints = request.Scenarios.Any(scenario => scenario.Points > 0);
        foreach (var scenario in request.Scenarios)
        {
            if (scenario.IsHidden || (givesPoints && scenario.Points == 0)) continue;
            _tallies[scenario.Name] = TrialTally.Empty;
            // Seeds are remembered under the SeedName, which stays the same when a scenario is renamed.
            foreach (ulong seed in remembered.Of(request.Suite.Suite.Lab.Name, scenario.SeedName))
                _failedLastTime.Add((scenario.Name, seed));
        }
    }

    /// <summary>Prints the failure while the other trials go on. Its second argument reruns a trial and records its events.</summary>
    public required Action<FailedTrial, Func<TrialRequest, TrialResult>> Show { get; init; }

    /// <summary>Whether a grade may take long enough for an early failure to be worth showing.</summary>
    /// <param name="isOwnWork">Whether a student is grading their own code. Then even two trials qualify, because a bug can make them slow,
    /// and the student is waiting.</param>
    public static bool IsUsefulFor(GradeRequest request, bool isOwnWork) =>
        request.Scenarios.Sum(request.TrialsOf) > (isOwnWork ? 1 : TrialsOfShortGrade);

    /// <summary>Returns the key that sorts trials by round, and within a round by their scenario's position in the suite.</summary>
    /// <remarks>Most bugs show in the first trials of some scenario. So the scenarios are interleaved, and the rounds double in
    /// size.</remarks>
    public (int Round, int Scenario) SortKeyOf(TrialRequest trial) => (RoundOf(trial), _positionsInSuite[trial.Scenario]);

    /// <summary>Records a finished trial. Only one thread at a time may call this.</summary>
    public void Add(Scenario scenario, TrialResult result)
    {
        if (_isFound || !_tallies.TryGetValue(scenario.Name, out var before)) return;
        var tally = before.Add(result);
        _tallies[scenario.Name] = tally;

        // Skip code that the student hasn't written yet. It fails at once, and would hide the bug in the part that they are working on.
        // HasLost is true once the scenario can't pass, even if all its remaining trials do.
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
        // One round has trial 0 of each scenario, the next has trials 1 and 2, the next 3 to 6, and so on.
        return FirstRound + 1 + BitOperations.Log2((uint)trial.Number + 1);
    }
}

/// <summary>A trial that has failed, and its scenario.</summary>
internal sealed record FailedTrial(Scenario Scenario, TrialResult Result);
