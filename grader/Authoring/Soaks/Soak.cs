using System.Diagnostics;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Runs many trials of scenarios, and prints how near they came to each limit.</summary>
/// <remarks>A correct solution must pass all trials.</remarks>
/// <param name="Subsets">The number of times that each trial is repeated without some of its deviations.</param>
/// <param name="Servers">The number of servers; null for the number that each scenario asks for.</param>
internal sealed record Soak(Subject Subject, Func<Scenario, int> TrialsOf, ulong Seed, int Subsets, int? Servers)
{
    private const int PlansMax = 100;

    private static readonly int[] Shares = [0, 10, 50, 90, 100];

    /// <summary>Runs the trials. If the work is canceled, it prints those that have ended.</summary>
    /// <returns>Whether all of them passed.</returns>
    public bool Run(IReadOnlyList<Scenario> scenarios, TrialThreads threads)
    {
        bool havePassed = true;
        var missing = scenarios.Where(scenario => scenario.Points == 0 && OptionalPart.IsMissing(scenario, Subject)).ToList();
        foreach (var scenario in missing.DistinctBy(scenario => scenario.Part))
            threads.Output.WriteLine($"Part {scenario.Part} was left out: it is optional, and no class implements {scenario.Needs!.Name}.");
        scenarios = [.. scenarios.Except(missing)];
        if (scenarios.Count == 0) throw new InputException("the solution has none of these parts, so there is nothing to run");
        var pairs = new PairTable();
        foreach (var (index, scenario) in scenarios.Index())
        {
            var tally = new SoakTally();
            long start = Stopwatch.GetTimestamp();
            try
            {
                threads.Run($"Scenario {index + 1} of {scenarios.Count}", TrialsOf(scenario), trial =>
                {
                    long begun = Stopwatch.GetTimestamp();
                    foreach (var result in Runs(scenario, Seeds.Derive(Seed, scenario.SeedName, trial)))
                    {
                        tally.Add(result, Stopwatch.GetElapsedTime(begun));
                        if (trial < scenario.Trials)
                            pairs.Add(result.Run.Search);
                        begun = Stopwatch.GetTimestamp();
                    }
                });
            }
            finally
            {
                tally.Print(threads.Output, scenario.Name, Stopwatch.GetElapsedTime(start));
            }

            havePassed &= tally.HavePassed & (!scenario.IsSearch || CanSavePlans(threads.Output, scenario, tally));
        }

        pairs.Print(threads.Output);
        return havePassed;
    }

    private bool CanSavePlans(TextWriter output, Scenario search, SoakTally tally)
    {
        var check = new PlanCheck(search, Subject);
        int plans = Math.Min(TrialsOf(search), PlansMax);
        var seeds = Enumerable.Range(0, plans).Select(i => Seeds.Derive(Seed, search.SeedName, i)).ToList();
        // The first plans seldom have a rare step.
        if (tally.UnreadableSeed is { } unreadable) seeds.Add(unreadable);
        string? problem = check.Run(seeds);
        output.WriteLine(problem is null ? "  saved plans give the same runs" : $"  A SAVED PLAN DIFFERS: {problem}");
        foreach (string step in check.Unchecked.Where(_ => problem is null))
            output.WriteLine($"  this step was not checked, because no trial drew it and one of its arguments has no Examples: {step}");
        return problem is null;
    }

    private IEnumerable<TrialResult> Runs(Scenario scenario, ulong seed) =>
        Subsets == 0 && Servers is null ? [TrialRunner.Run(scenario, Subject, seed, Options(scenario))] : RunSubsets(scenario, seed);

    // A search counts its situations only if it may read probes.
    private static TrialOptions Options(Scenario scenario) =>
        new() { Probing = scenario.IsSearch ? Probing.Always : Probing.AfterFailure, ChecksSteps = true };

    // Runs a trial with all its deviations, and then with random subsets of them. Inconclusive results are left out, because a scenario
    // may rely on its faults.
    private IEnumerable<TrialResult> RunSubsets(Scenario scenario, ulong seed)
    {
        var all = TrialRunner.Run(scenario, Subject, seed, Options(scenario) with { Schedule = Schedule.Everything, Servers = Servers });
        if (Servers is null || all.Verdict != Verdict.Inconclusive)
            yield return all;
        var random = new Random((int)seed);
        for (int subset = 0; subset < Subsets; subset++)
        {
            var shares = new Dictionary<string, int>(StringComparer.Ordinal);
            var keys = all.Run.Deviations.Select(deviation => deviation.Key).Where(IsKept).ToList();
            var result = TrialRunner.Run(scenario, Subject, seed, new TrialOptions { Schedule = new Schedule(keys), Servers = Servers });
            if (result.Verdict != Verdict.Inconclusive)
                yield return result;

            // Each kind has a different share: none, a few, half, most or all.
            bool IsKept(string key)
            {
                string kind = key.Split(' ')[0];
                if (!shares.TryGetValue(kind, out int share))
                    shares.Add(kind, share = Shares[random.Next(Shares.Length)]);
                return random.Next(100) < share;
            }
        }
    }
}
