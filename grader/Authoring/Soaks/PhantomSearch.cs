using System.Collections.Concurrent;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Shrinks a failing run of each mutant of a lab, and repeats the smallest run on the reference solution.</summary>
/// <remarks>If that fails too, the run is a phantom: it blames a submission for a bug that it doesn't have.</remarks>
/// <param name="attemptsMax">The largest number of smaller runs to try for each mutant.</param>
internal sealed class PhantomSearch(LabCatalog catalog, BuiltSuite suite, int attemptsMax)
{
    private const int TrialsMax = 5;

    private readonly MutantBank _bank = MutantBank.Open(catalog, suite.Suite.Lab);
    private readonly MutantCompiler _compiler = new(suite, catalog, checksBans: false);
    private readonly ConcurrentDictionary<int, string> _phantoms = [];
    private int _shrunk;

    /// <summary>Searches, and prints each phantom, even if the search is canceled.</summary>
    /// <param name="every">Selects only every n-th mutant; 1 selects all.</param>
    /// <returns>Whether no phantom was found.</returns>
    public bool Run(int every, TrialThreads threads)
    {
        Mutant[] mutants = [.. _bank.All().Where((_, index) => index % every == 0)];
        var reference = Subject.Load(_compiler.Reference(_bank).Images);
        try
        {
            threads.Run("Mutants", mutants.Length, index => Check(index, mutants[index].Name, _compiler.Load(mutants[index]), reference));
        }
        finally
        {
            foreach (var phantom in _phantoms.ToArray().OrderBy(phantom => phantom.Key)) threads.Output.WriteLine(phantom.Value);
        }

        threads.Output.WriteLine(
            $"{suite.Suite.Lab.Name}: {_shrunk} runs of {mutants.Length} mutants were shrunk; {_phantoms.Count} of them fail on the reference.");
        return _phantoms.IsEmpty;
    }

    private void Check(int index, string name, Subject mutant, Subject reference)
    {
        if (FindFailure(index, mutant) is not var (scenario, seed))
            return;
        var shrinker = new Shrinker(attempts => attempts.Select(attempt => Run(scenario, mutant, attempt)), attemptsMax);
        shrinker.Run(seed, scenario.ServersOf(seed));
        if (shrinker.Original is null)
            return;
        Interlocked.Increment(ref _shrunk);
        var smallest = shrinker.Best;
        if (Run(scenario, reference, smallest.Attempt) is not { Verdict: Verdict.Failed } phantom)
            return;
        _phantoms[index] =
            $"{name}, {scenario.Name}, {Seeds.Format(smallest.Attempt.Seed)}, {smallest.Attempt.Servers} servers\n"
            + $"  the mutant: {smallest.Failure.Reason}\n  the reference: {phantom.Run.Failure!.Reason}\n"
            + string.Concat(smallest.Result.Run.Deviations.Select(deviation => $"    {deviation.Key}\n"));
    }

    // Each mutant begins with another scenario, so that most scenarios are shrunk once.
    private (Scenario Scenario, ulong Seed)? FindFailure(int index, Subject mutant)
    {
        var scenarios = suite.Suite.Scenarios;
        for (int trial = 0; trial < TrialsMax; trial++)
        {
            for (int place = 0; place < scenarios.Count; place++)
            {
                var scenario = scenarios[(index + place) % scenarios.Count];
                ulong seed = Seeds.Derive(1, scenario.SeedName, trial);
                if (TrialRunner.Run(scenario, mutant, seed, new TrialOptions { Probing = Probing.Never }).Verdict == Verdict.Failed)
                    return (scenario, seed);
            }
        }

        return null;
    }

    private static TrialResult Run(Scenario scenario, Subject subject, Attempt attempt) => TrialRunner.Run(
        scenario,
        subject,
        attempt.Seed,
        new TrialOptions { Probing = Probing.Never, Schedule = attempt.Schedule, Servers = attempt.Servers });
}
