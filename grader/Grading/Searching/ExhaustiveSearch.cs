using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Looks for a bug by trying every placement of a few faults in a short run, instead of choosing faults at random (bounded model
/// checking).</summary>
/// <remarks>
/// <para>A <i>start</i> is a short, fixed situation that a scenario offers, such as "two clients put one key". A <i>point</i> is a moment
/// of its run at which a fault can be injected. A <i>choice</i> is a fault at a point, written as text: "at the 1st RequestVote from raft/0
/// to raft/2: lose it". A <i>plan</i> is a start followed by some choices.</para>
/// <para>The search is breadth-first, so a failure that it finds has the fewest faults. Each <i>level</i> has the plans with the same
/// number of faults. Every plan runs from the beginning, and can be asked to list the choices that come after its last fault:</para>
/// <para>1. Each scenario runs with an empty plan, and lists its starts.</para>
/// <para>2. Level 0 runs each start without faults. Suppose that one of these runs lists 40 choices.</para>
/// <para>3. Level 1 then has 40 plans with that start and one fault. Their runs list the choices for level 2, and so on.</para>
/// <para>This search never counts toward a grade, because that would be unfair: a solution that sends more messages has more places for
/// faults, and would have to pass more runs.</para>
/// </remarks>
/// <param name="seed">The seed of all runs, which decides the solution's own random numbers, such as its timeouts.</param>
internal sealed class ExhaustiveSearch(IReadOnlyList<Scenario> scenarios, int faultsMax, ulong seed)
{
    /// <summary>The maximum number of runs in one level, which already takes hours. The search stops before a larger level.</summary>
    public const int RunsMax = 20_000_000;

    private readonly List<ExhaustiveStart> _starts = [];
    private readonly HashSet<string> _choices = [];

    // The scenarios that need code which the student hasn't written yet, each with the first run that failed for that reason. Such a
    // failure doesn't end the search.
    private readonly Dictionary<Scenario, FoundFailure> _unwritten = [];

    /// <summary>The starts, without those that need code that is not written yet.</summary>
    public IReadOnlyList<ExhaustiveStart> Starts => [.. _starts.Where(start => !_unwritten.ContainsKey(start.Scenario))];

    /// <summary>The scenarios that were left out, because they need code that is not written yet.</summary>
    public IReadOnlyList<Scenario> Unwritten => [.. scenarios.Where(_unwritten.ContainsKey)];

    /// <summary>The distinct choices that the runs have listed so far.</summary>
    public IReadOnlyCollection<string> Choices => _choices;

    /// <summary>The number of faults in each run of the current level. All runs with fewer have passed.</summary>
    public int Faults { get; private set; }

    /// <summary>The number of runs in the current level.</summary>
    public long Runs { get; private set; }

    /// <summary>The number of runs in the current level that have passed, or have only reached unwritten code.</summary>
    public long Passed { get; private set; }

    /// <summary>Whether all levels have been finished without a failure.</summary>
    public bool IsComplete => Faults > faultsMax;

    /// <summary>Runs level after level, until a run doesn't pass, all levels are done, a level is too large, the time is up, or the user
    /// stops the search.</summary>
    /// <param name="progressed">Called after each run that lets the search go on.</param>
    /// <returns>A failed or inconclusive run with the fewest faults; null if there was none.</returns>
    public FoundFailure? Run(SearchWorkers workers, Action progressed)
    {
        if (FindStarts(workers) is { } failureWhileListing) return failureWhileListing;
        IEnumerable<FaultPlan> level = _starts.Select(start => new FaultPlan(start, []));
        Runs = _starts.Count;
        while (!IsComplete && Runs <= RunsMax && !workers.HasEnded)
        {
            var next = new NextLevel();
            if (RunLevel(workers, level, next, progressed) is { } failure) return failure;
            // Runs are missing if the time ran out or the user stopped the search. Keep this level's counts for the report.
            bool wasInterrupted = Passed < Runs;
            if (wasInterrupted) break;
            (level, Runs, Passed) = (next.Plans(), next.Runs, 0);
            Faults++;
        }

        // If all scenarios need unwritten code, that is the failure to show.
        return Starts.Count == 0 && Unwritten is [var first, ..] ? _unwritten[first] : null;
    }

    // Runs the plans with one number of faults, and fills the next level with their continuations.
    private FoundFailure? RunLevel(SearchWorkers workers, IEnumerable<FaultPlan> level, NextLevel next, Action progressed)
    {
        // Each start has one counter of passed runs for each level. Add the counter for this level.
        _starts.ForEach(start => start.Passed.Add(0));
        bool hasNextLevel = Faults < faultsMax;
        // The workers run the plans in parallel until Record rejects one, and return the earliest rejected plan with its result.
        // ToAttempt builds the input of a run: the seed, the number of servers and the plan's steps.
        var found = workers.Run(
            level.Index(),
            plan => TrialRequest.For(plan.Item.Start.Scenario, plan.Item.ToAttempt(listsChoices: hasNextLevel)),
            (plan, result) => Record(plan.Index, plan.Item, result));
        return found is var ((_, failedPlan), failed)
            ? new FoundFailure(failedPlan.Start.Scenario, failedPlan.ToAttempt(listsChoices: false), failed)
            : null;

        // Returns whether the search goes on. The workers call this one at a time, so it needs no lock.
        bool Record(int index, FaultPlan plan, TrialResult result)
        {
            RecordIfUnwritten(plan.Start.Scenario, plan.ToAttempt(listsChoices: false), result);
            if (!MayGoOn(result)) return false;
            Passed++;
            plan.Start.Passed[^1]++;
            progressed();
            // The list is empty in the last level, whose runs are not asked to list their choices.
            var choices = result.Run.Search?.Choices ?? [];
            // Count the start's points for the report. Several choices can share a point. PlanStep only parses the text here.
            if (Faults == 0) plan.Start.Points = choices.Select(choice => new PlanStep(Number: 0, choice).Point).Distinct().Count();
            // Only a run that has reached unwritten code gets here without passing. Don't extend its plan.
            if (result.Verdict != Verdict.Passed) return true;
            next.Runs += choices.Count;
            if (next.Runs <= RunsMax) next.Branches.Add(index, (plan, [.. choices.Select(Intern)]));
            return true;
        }
    }

    // Fills _starts by running each scenario with an empty plan, which lists the scenario's starts as its choices. Returns the first such
    // run that ends the search, or null.
    private FoundFailure? FindStarts(SearchWorkers workers)
    {
        foreach (var scenario in scenarios)
        {
            // Only the listing is run. If it fails, the failure is reported with the same empty plan, but without the request for a list.
            var empty = ExhaustiveStart.Plan(scenario, seed, steps: [], listsChoices: false);
            var listing = TrialRequest.For(scenario, ExhaustiveStart.Plan(scenario, seed, steps: [], listsChoices: true));
            var found = workers.Run([listing], request => request, (_, result) =>
            {
                _starts.AddRange((result.Run.Search?.Choices ?? []).Select(step => new ExhaustiveStart(scenario, step, seed)));
                RecordIfUnwritten(scenario, empty, result);
                return MayGoOn(result);
            });
            if (found is var (_, failed)) return new FoundFailure(scenario, empty, failed);
        }

        return null;
    }

    private static bool MayGoOn(TrialResult result) => result.Verdict == Verdict.Passed || result.IsUnwritten();

    private void RecordIfUnwritten(Scenario scenario, Attempt attempt, TrialResult result)
    {
        if (result.IsUnwritten()) _unwritten.TryAdd(scenario, new FoundFailure(scenario, attempt, result));
    }

    // Millions of plans have the same few hundred choices, so they share one string for each.
    private string Intern(string choice)
    {
        if (_choices.TryGetValue(choice, out string? known)) return known;
        _choices.Add(choice);
        return choice;
    }

    private readonly record struct FaultPlan(ExhaustiveStart Start, string[] Faults)
    {
        public Attempt ToAttempt(bool listsChoices) => Start.With(Faults, listsChoices);
    }

    private sealed class NextLevel
    {
        // The plans that have passed, each with the choices that continue it. Runs end in any order, so sorting by the plan's index keeps
        // the order of the next level deterministic.
        public SortedList<int, (FaultPlan Plan, string[] Choices)> Branches { get; } = [];

        // The size of the level. It also counts the runs above RunsMax, which are not stored, so that the user can be told the number.
        public long Runs { get; set; }

        public IEnumerable<FaultPlan> Plans() => Branches.Values.SelectMany(
            branch => branch.Choices.Select(choice => branch.Plan with { Faults = [.. branch.Plan.Faults, choice] }));
    }
}
