using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tries every run with up to some number of faults, fewest faults first.</summary>
/// <remarks>
/// <para>No state is copied. A run lists the faults that are possible after its last one, and each of these gives a longer plan, which runs
/// from the beginning.</para>
/// <para>This search gives no points, because that would be unfair: a solution that sends more messages has more places for faults, and
/// would have to pass more runs.</para>
/// </remarks>
/// <param name="scenarios">The search scenarios.</param>
/// <param name="faultsMax">The largest number of faults in a run.</param>
/// <param name="seed">The seed of all runs.</param>
internal sealed class ExhaustiveSearch(IReadOnlyList<Scenario> scenarios, int faultsMax, ulong seed)
{
    /// <summary>The largest number of runs with the same number of faults. They would take hours.</summary>
    public const int RunsMax = 20_000_000;

    private readonly List<ExhaustiveStart> _starts = [];
    private readonly HashSet<string> _choices = [];
    private readonly Dictionary<Scenario, FoundFailure> _unwritten = [];

    /// <summary>The starts, without those that need code that is not written yet.</summary>
    public IReadOnlyList<ExhaustiveStart> Starts => [.. _starts.Where(start => !_unwritten.ContainsKey(start.Scenario))];

    /// <summary>The scenarios that were left out, because they need code that is not written yet.</summary>
    public IReadOnlyList<Scenario> Unwritten => [.. scenarios.Where(_unwritten.ContainsKey)];

    /// <summary>All steps at points that were listed.</summary>
    public IReadOnlyCollection<string> Choices => _choices;

    /// <summary>The number of faults of the current runs. All runs with fewer have passed.</summary>
    public int Faults { get; private set; }

    /// <summary>The number of runs with that many faults.</summary>
    public long Runs { get; private set; }

    /// <summary>The number of these runs that have passed.</summary>
    public long Passed { get; private set; }

    /// <summary>Whether all runs have passed.</summary>
    public bool IsComplete => Faults > faultsMax;

    /// <summary>Searches.</summary>
    /// <param name="workers">The workers.</param>
    /// <param name="progressed">Called after each run.</param>
    /// <returns>A failure with the fewest faults; null if there was none.</returns>
    public FoundFailure? Run(SearchWorkers workers, Action progressed)
    {
        if (FindStarts(workers) is { } early) return early;
        List<Branch> level = [.. _starts.Select(start => new Branch(start, [], [null]))];
        for (Runs = level.Count; !IsComplete && Runs <= RunsMax && !workers.HasEnded; Faults++)
        {
            _starts.ForEach(start => start.Passed.Add(0));
            var (next, nextRuns, goesOn) = (new SortedList<int, Branch>(), 0L, Faults < faultsMax);
            var plans = level.SelectMany(branch => branch.Plans()).Index();
            var found = workers.Run(
                plans, plan => TrialRequest.For(plan.Item.Start.Scenario, plan.Item.Start.With(plan.Item.Faults, goesOn)), Note);
            if (found is var ((_, (start, faults)), failed))
                return new FoundFailure(start.Scenario, start.With(faults, listsChoices: false), failed);
            if (Passed < Runs) break;
            (level, Runs, Passed) = ([.. next.Values], nextRuns, 0);

            bool Note((int Index, (ExhaustiveStart Start, string[] Faults) Item) plan, TrialResult result)
            {
                var (from, choices) = (plan.Item.Start, result.Run.Search?.Choices ?? []);
                if (!IsFine(from.Scenario, from.With(plan.Item.Faults, listsChoices: false), result)) return false;
                Passed++;
                from.Passed[^1]++;
                progressed();
                if (Faults == 0) from.Points = choices.Select(choice => new PlanStep(0, choice).Point).Distinct().Count();
                if (result.Verdict == Verdict.Passed && (nextRuns += choices.Count) <= RunsMax)
                    next.Add(plan.Index, new Branch(from, plan.Item.Faults, [.. choices.Select(Shared)]));
                return true;
            }
        }

        return Starts.Count == 0 && Unwritten is [var first, ..] ? _unwritten[first] : null;
    }

    private FoundFailure? FindStarts(SearchWorkers workers)
    {
        foreach (var scenario in scenarios)
        {
            var empty = ExhaustiveStart.Plan(scenario, seed, [], listsChoices: false);
            var listing = TrialRequest.For(scenario, ExhaustiveStart.Plan(scenario, seed, [], listsChoices: true));
            var found = workers.Run([listing], request => request, (_, result) =>
            {
                _starts.AddRange((result.Run.Search?.Choices ?? []).Select(step => new ExhaustiveStart(scenario, step, seed)));
                return IsFine(scenario, empty, result);
            });
            if (found is var (_, failed)) return new FoundFailure(scenario, empty, failed);
        }

        return null;
    }

    private bool IsFine(Scenario scenario, Attempt attempt, TrialResult result)
    {
        if (!result.IsUnwritten()) return result.Verdict == Verdict.Passed;
        _unwritten.TryAdd(scenario, new FoundFailure(scenario, attempt, result));
        return true;
    }

    // Millions of plans have the same few hundred steps.
    private string Shared(string choice) => _choices.Add(choice) || !_choices.TryGetValue(choice, out string? known) ? choice : known;

    /// <summary>The plans that continue one plan, each by another fault, or by none.</summary>
    private sealed record Branch(ExhaustiveStart Start, string[] Faults, string?[] Choices)
    {
        public IEnumerable<(ExhaustiveStart Start, string[] Faults)> Plans() =>
            Choices.Select(choice => (Start, choice is null ? Faults : [.. Faults, choice]));
    }
}
