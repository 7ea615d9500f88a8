using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Finds a failing trial of a solution with a planted bug, and repeats it as a traced run, for the tests of reports.</summary>
internal static class MutantRuns
{
    private const int TrialsMax = 4;

    public static LabCatalog Catalog { get; } = new(BuiltLab.RootFolder);

    public static Mutant MutantOf(string lab, string name) =>
        MutantBank.Open(Catalog, Catalog.LabOf(lab)).ReadMutants().Single(one => one.Name == name);

    public static RunResult FailureOf(string lab, string name, Setup setup = Setup.None)
    {
        var mutant = MutantOf(lab, name);
        return FailureOf(lab, mutant, mutant.ShownIn!, FirstSeeds(), setup)!;
    }

    public static RunResult FailureOf(Edit bug, string scenario, ulong seed, Setup setup = Setup.None)
    {
        var files = MutantBank.Open(Catalog, Catalog.LabOf(bug.Lab)).Reference.Select(file => Path.GetFileName(file.Path) == bug.File
            ? file with { Content = Encoding.UTF8.GetBytes(file.Text().Replace(bug.Old, bug.New, StringComparison.Ordinal)) }
            : file);
        return FailureOf(bug.Lab, new Mutant("edited", "", "", [], [.. files]), scenario, [seed], setup)!;
    }

    public static RunResult? FailureOf(string lab, Mutant mutant) => FailureOf(lab, mutant, mutant.ShownIn!, FirstSeeds());

    public static RunResult? FailureOf(string lab, Mutant mutant, string name, IEnumerable<ulong> seeds, Setup setup = Setup.None)
    {
        var suite = Catalog.LoadSuite(lab);
        // Few students write the optional probe, so the mutant usually has none.
        var files = mutant.Files.Where(file => setup.HasFlag(Setup.Probe) || !file.Path.EndsWith(".Probe.cs", StringComparison.Ordinal));
        var models = setup.HasFlag(Setup.Models) ? suite.Suite.Lab.Models : null;
        var subject = new MutantCompiler(suite, Catalog, checksBans: false, models).Load(mutant with { Files = [.. files] });
        return FailureOf(subject, suite.Suite.Find(name)!, seeds);
    }

    public static RunResult? FailureOf(Subject subject, Scenario scenario, IEnumerable<ulong> seeds)
    {
        var trials = seeds.Select(seed => TrialRunner.Run(scenario, subject, seed));
        if (trials.FirstOrDefault(trial => trial.Verdict == Verdict.Failed) is not { } failed)
            return null;
        var run = TrialRunner.Run(scenario, subject, failed.Seed, new TrialOptions { KeepTrace = true, KeepFields = true }).Run;
        Assert.That(run.Trace.Where(happened => happened.Cause >= happened.Id), Is.Empty, "Events precede their causes.");
        return run;
    }

    public static IEnumerable<ulong> FirstSeeds() => Enumerable.Range(1, TrialsMax).Select(seed => (ulong)seed);

    /// <summary>A bug that no mutant has, as a replacement in a file of the reference solution.</summary>
    public sealed record Edit(string Lab, string File, string Old, string New);
}
