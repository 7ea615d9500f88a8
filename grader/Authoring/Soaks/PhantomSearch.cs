using System.Collections.Concurrent;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Checks that shrinking a failure never produces a run that even correct code fails. This is <c>labs phantoms</c>.</summary>
/// <remarks>
/// <para>To explain a failure, Labs <i>shrinks</i> it: it repeats the trial with fewer and fewer of its faults and delays (its
/// <i>deviations</i>). A scenario may silently rely on a fault that was removed, and then fail any submission. Such a false alarm is a
/// <i>phantom</i>: it blames a student for a bug that isn't there.</para>
/// <para>The lab's mutants, which are solutions with planted bugs, supply the failures. For each mutant, this class finds a failing trial,
/// shrinks it, and replays the smallest run on the reference solution, which must not fail.</para>
/// </remarks>
/// <param name="attemptsMax">The maximum number of runs that the shrinker may try for each mutant.</param>
internal sealed class PhantomSearch(LabCatalog catalog, BuiltSuite suite, int attemptsMax)
{
    // The number of trials per scenario in which to look for a mutant's failure. A mutant that fails none of them is skipped.
    private const int TrialsMax = 5;

    private readonly MutantBank _bank = MutantBank.Open(catalog, suite.Suite.Lab);

    // Mutants are the author's code, so they may use APIs that are forbidden to students.
    private readonly MutantCompiler _compiler = new(suite, catalog, checksBans: false);

    // The report of each phantom, by the mutant's index, so that the order of the output doesn't depend on the threads.
    private readonly ConcurrentDictionary<int, string> _phantoms = [];
    private int _shrunkCount;

    /// <summary>Checks the mutants in parallel, and prints the phantoms found, even if the search is canceled.</summary>
    /// <param name="every">Selects only every n-th mutant; 1 selects all.</param>
    /// <returns>Whether no phantom was found.</returns>
    public bool Run(int every, TrialThreads threads)
    {
        Mutant[] mutants = [.. _bank.ReadMutants().Where((_, index) => index % every == 0)];
        var reference = Subject.Load(_compiler.CompileReference(_bank).Images);
        try
        {
            threads.Run("Mutants", mutants.Length, index => Check(index, mutants[index].Name, _compiler.Load(mutants[index]), reference));
        }
        finally
        {
            foreach (var phantom in _phantoms.ToArray().OrderBy(phantom => phantom.Key)) threads.Output.WriteLine(phantom.Value);
        }

        threads.Output.WriteLine(
            $"{suite.Suite.Lab.Name}: {_shrunkCount} runs of {mutants.Length} mutants were shrunk; {_phantoms.Count} of them fail on the reference.");
        return _phantoms.IsEmpty;
    }

    private void Check(int index, string name, Subject mutant, Subject reference)
    {
        if (FindFailure(index, mutant) is not var (scenario, seed))
            return;
        // An attempt is the input of one run: the seed, the number of servers, and the schedule, which lists the allowed deviations. The
        // shrinker proposes attempts, and this callback runs them on the mutant.
        var shrinker = new Shrinker(attempts => attempts.Select(attempt => Run(scenario, mutant, attempt)), attemptsMax);
        shrinker.Run(seed, scenario.ServersOf(seed));
        // Original is null if the failure can't be shrunk. Otherwise, Best is the smallest run that still fails.
        if (shrinker.Original is null)
            return;
        Interlocked.Increment(ref _shrunkCount);
        var smallest = shrinker.Best;
        if (Run(scenario, reference, smallest.Attempt) is not { Verdict: Verdict.Failed } phantom)
            return;
        _phantoms[index] =
            $"{name}, {scenario.Name}, {Seeds.Format(smallest.Attempt.Seed)}, {smallest.Attempt.Servers} servers\n"
            + $"  the mutant: {smallest.Failure.Reason}\n  the reference: {phantom.Run.Failure!.Reason}\n"
            + string.Concat(smallest.Result.Run.Deviations.Select(deviation => $"    {deviation.Key}\n"));
    }

    // Returns the first failing trial; null if there is none. Each mutant starts at a different scenario, chosen by its index, so that most
    // scenarios get shrunk at least once.
    private (Scenario Scenario, ulong Seed)? FindFailure(int index, Subject mutant)
    {
        var scenarios = suite.Suite.Scenarios;
        for (int trial = 0; trial < TrialsMax; trial++)
        {
            for (int offset = 0; offset < scenarios.Count; offset++)
            {
                var scenario = scenarios[(index + offset) % scenarios.Count];
                ulong seed = Seeds.Derive(baseSeed: 1, scenario.SeedName, trial);
                if (TrialRunner.Run(scenario, mutant, seed, new TrialOptions { Probing = Probing.Never }).Verdict == Verdict.Failed)
                    return (scenario, seed);
            }
        }

        return null;
    }

    // Probing would repeat a failed trial to inspect the servers' state for a report. Only the verdict and the reason matter here.
    private static TrialResult Run(Scenario scenario, Subject subject, Attempt attempt) => TrialRunner.Run(
        scenario,
        subject,
        attempt.Seed,
        new TrialOptions { Probing = Probing.Never, Schedule = attempt.Schedule, Servers = attempt.Servers });
}
