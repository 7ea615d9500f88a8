using System.Diagnostics;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Runs a correct solution through many trials, to show a lab's author that the suite doesn't fail correct code. This is
/// <c>labs soak</c>.</summary>
/// <remarks>
/// <para>Unlike a grade, a soak tolerates no failure. For each scenario, it prints a <see cref="SoakTally"/>, which also shows how close
/// the solution came to each limit.</para>
/// <para>To explain a student's failure, Labs shrinks it: it repeats the trial without some of its faults and delays (its
/// <i>deviations</i>). Students can also replay a trial on fewer servers. Correct code must not fail such runs either, which
/// <paramref name="Subsets"/> and <paramref name="Servers"/> test.</para>
/// <para>A <i>search</i> is a scenario that chooses its steps at random, and the steps of one trial are its <i>plan</i>. Shrinking and
/// replaying need a plan to give the same run after it has been saved as text and parsed again, so a soak checks that too.</para>
/// </remarks>
/// <param name="Subject">The solution, compiled and loaded.</param>
/// <param name="Seed">The seed from which the seeds of all trials are derived.</param>
/// <param name="Subsets">How often each trial is repeated with a random subset of its deviations.</param>
/// <param name="Servers">The number of servers; null for the number that each scenario asks for.</param>
internal sealed record Soak(Subject Subject, Func<Scenario, int> TrialsOf, ulong Seed, int Subsets, int? Servers)
{
    // CanSavePlans checks the plans of this many of a scenario's first trials.
    private const int PlansMax = 100;

    private static readonly int[] KeepPercentages = [0, 10, 50, 90, 100];

    /// <summary>Runs the scenarios one after another, each with its trials in parallel. If canceled, it prints the results so
    /// far.</summary>
    /// <returns>Whether all trials passed, and all saved plans gave the same runs.</returns>
    public bool Run(IReadOnlyList<Scenario> scenarios, TrialThreads threads)
    {
        bool havePassed = true;
        // Skip the optional parts of the lab that the solution doesn't implement. Needs is the interface that such a part requires.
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
                    // A trial with subsets has several runs. They are performed lazily, so each can be timed separately.
                    long runStart = Stopwatch.GetTimestamp();
                    foreach (var result in RunsOf(scenario, Seeds.Derive(Seed, scenario.SeedName, trial)))
                    {
                        tally.Add(result, Stopwatch.GetElapsedTime(runStart));
                        // Count the pairs of faults that occur together, but only over as many trials as a grade has.
                        if (trial < scenario.Trials)
                            pairs.Add(result.Run.Search);
                        runStart = Stopwatch.GetTimestamp();
                    }
                });
            }
            finally
            {
                tally.Print(threads.Output, scenario.Name, Stopwatch.GetElapsedTime(start));
            }

            // "&" doesn't short-circuit, so the plans are checked even after a failed trial.
            havePassed &= tally.HavePassed & (!scenario.IsSearch || CanSavePlans(threads.Output, scenario, tally));
        }

        pairs.Print(threads.Output);
        return havePassed;
    }

    // Checks that a search's plans give the same runs after they have been saved and parsed, and prints the result.
    private bool CanSavePlans(TextWriter output, Scenario search, SoakTally tally)
    {
        var check = new PlanRoundTripCheck(search, Subject);
        int plans = Math.Min(TrialsOf(search), PlansMax);
        var seeds = Enumerable.Range(0, plans).Select(i => Seeds.Derive(Seed, search.SeedName, i)).ToList();
        // The first few plans seldom contain a rare step. If any trial of the soak had a step that can't be parsed, check its plan too.
        if (tally.UnreadableSeed is { } unreadable) seeds.Add(unreadable);
        string? problem = check.Run(seeds);
        output.WriteLine(problem is null ? "  saved plans give the same runs" : $"  A SAVED PLAN DIFFERS: {problem}");
        // The check also tries an example of each kind of step that none of these plans contains. Unchecked lists the kinds that lack an
        // example.
        foreach (string step in check.Unchecked.Where(_ => problem is null))
            output.WriteLine($"  this step was not checked, because no trial drew it and one of its arguments has no Examples: {step}");
        return problem is null;
    }

    private IEnumerable<TrialResult> RunsOf(Scenario scenario, ulong seed) =>
        Subsets == 0 && Servers is null ? [TrialRunner.Run(scenario, Subject, seed, Options(scenario))] : RunWithSubsets(scenario, seed);

    // A probed run also reads the servers' state through their inspection methods. A search reports its coverage only in such a run.
    // ChecksSteps makes a run note any step that couldn't be parsed back from a saved plan.
    private static TrialOptions Options(Scenario scenario) =>
        new() { Probing = scenario.IsSearch ? Probing.Always : Probing.AfterFailure, ChecksSteps = true };

    // Runs a trial in full, and then with random subsets of its deviations. A Schedule lists the deviations that may happen.
    // Schedule.Everything allows all, and makes the run record those that did happen.
    // A scenario may rely on its faults or on its usual number of servers, and is inconclusive without them. Such results are left out.
    private IEnumerable<TrialResult> RunWithSubsets(Scenario scenario, ulong seed)
    {
        var fullRun = TrialRunner.Run(
            scenario, Subject, seed, Options(scenario) with { Schedule = Schedule.Everything, Servers = Servers });
        if (Servers is null || fullRun.Verdict != Verdict.Inconclusive)
            yield return fullRun;
        var random = new Random((int)seed);
        for (int subset = 0; subset < Subsets; subset++)
        {
            var percentByKind = new Dictionary<string, int>(StringComparer.Ordinal);
            var keys = fullRun.Run.Deviations.Select(deviation => deviation.Key).Where(IsKept).ToList();
            var result = TrialRunner.Run(scenario, Subject, seed, new TrialOptions { Schedule = new Schedule(keys), Servers = Servers });
            if (result.Verdict != Verdict.Inconclusive)
                yield return result;

            // A key's first word is the kind of deviation, as in "crash raft/1 #2". In each subset, every kind gets its own random
            // percentage, so that a run can keep all crashes, for example, and no delays.
            bool IsKept(string key)
            {
                string kind = key.Split(' ')[0];
                if (!percentByKind.TryGetValue(kind, out int percent))
                    percentByKind.Add(kind, percent = KeepPercentages[random.Next(KeepPercentages.Length)]);
                return random.Next(100) < percent;
            }
        }
    }
}
