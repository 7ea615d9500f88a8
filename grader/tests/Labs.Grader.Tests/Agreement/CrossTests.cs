using System.Globalization;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a known safety bug loses points in other correct designs, too. A pair is a variant with a mutant's edits.</summary>
/// <remarks>The draw is fixed, because someone must read each survivor. For another draw, set <c>LABS_CROSS</c> to any key and a number of
/// pairs for each lab, separated by a comma.</remarks>
[Category("Thorough")]
public sealed class CrossTests
{
    private const string FixedDraw = "cross,60";

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);
    private static readonly SurvivorList KnownSurvivors = new("crossed.txt", "known survivors");

    // These have the design of the reference.
    private static readonly string[] SkippedVariants = ["checks-promises", "uses-lab-codec"];

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Each_known_survivor_is_a_pair_whose_edits_apply(BuiltLab lab)
    {
        var bank = MutantBank.Open(Catalog, lab.Lab);
        var pairs = PairsOf(lab, bank);

        var known = KnownSurvivors.Find(bank.Folder, [.. pairs.Keys]);

        Assert.That(pairs, Is.Not.Empty);
        Assert.That(known.Where(pair => WithBug(lab, pair, pairs[pair]) is null).Select(pair => pair.Name), Is.Empty);
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    [Category("Long")]
    [NonParallelizable]
    public void A_drawn_pair_loses_points_in_the_part_of_its_bug(BuiltLab lab)
    {
        string[] draw = (Environment.GetEnvironmentVariable("LABS_CROSS") ?? FixedDraw).Split(',');
        var bank = MutantBank.Open(Catalog, lab.Lab);
        var pairs = PairsOf(lab, bank);
        var drawn = MutantSample.Pick([.. pairs.Keys], int.Parse(draw[1], CultureInfo.InvariantCulture), key: draw[0]);
        var unknown = drawn.Except(KnownSurvivors.Find(bank.Folder, [.. pairs.Keys])).ToList();
        var applied = unknown.Select(pair => WithBug(lab, pair, pairs[pair])).OfType<Mutant>().ToList();
        var compiler = new MutantCompiler(Catalog.LoadSuite(lab.Name), Catalog, checksBans: false);
        var compiled = compiler.CompileValid(applied, CancellationToken.None);
        var reference = compiler.CompileReference(bank);

        var results = compiled.GroupBy(pair => pair.ShownIn!.Part).SelectMany(part => Run(lab, part.Key, [.. part], reference)).ToList();

        string[] survivors = [.. results.Where(result => !result.IsDead).Select(result => result.Mutant.Name)];
        TestContext.Progress.WriteLine(
            $"{lab}: {drawn.Count} of {pairs.Count} pairs drawn; {drawn.Count - unknown.Count} known to survive, "
            + $"{unknown.Count - applied.Count} don't apply, {applied.Count - compiled.Length} don't compile, "
            + $"{results.Count - survivors.Length} die, {survivors.Length} survive");
        Assert.That(results, Is.Not.Empty);
        Assert.That(survivors, Is.Empty, $"Extend a scenario, or give the reason in {Path.Combine(bank.Folder, KnownSurvivors.FileName)}.");
    }

    // Only a mutant that names its scenario has a known part.
    // A lab has thousands of pairs. So each has only its variant's files at first, with the edits of its bug beside it.
    private static Dictionary<Mutant, EditFile> PairsOf(BuiltLab lab, MutantBank bank)
    {
        var variants = bank.CorrectVariants().Where(variant => !SkippedVariants.Contains(variant.Name)).ToList();
        var pairs =
            from mutant in bank.ReadMutants()
            let scenario = mutant.Share?.Scenario ?? mutant.ShownIn
            where mutant.Expect.Contains("safety") && scenario is not null && lab.Suite.Find(scenario) is { Points: > 0 }
            let edits = EditFile.Read(Path.Combine(bank.Folder, $"{mutant.Name}.mutant"))
            from variant in variants
            select (variant with { Name = $"{mutant.Name}+{variant.Name}", ShownIn = scenario }, edits);
        return pairs.ToDictionary();
    }

    private static Mutant? WithBug(BuiltLab lab, Mutant pair, EditFile edits)
    {
        try
        {
            return pair with { Files = edits.ApplyTo(pair.Files, lab.Name) };
        }
        catch (InputException)
        {
            // The variant has replaced the code that the mutant edits.
            return null;
        }
    }

    private static MutantResult[] Run(BuiltLab lab, string part, CompiledMutant[] pairs, WorkerJob reference)
    {
        var scenarios = lab.Suite.Scenarios.Where(scenario => scenario.Part == part && scenario.Points > 0);
        var plan = new MutantPlan([.. scenarios], Seeds.OfLab(lab.Name), Trials: null, StopsAtDeath: true, Best: null);
        var limits = new WorkerLimits(WorkerLimits.DefaultTime, WorkerLimits.DefaultMemory);
        var runner = new MutantRunner(lab.Lab, plan, Environment.ProcessorCount, limits);
        return runner.Run(pairs, reference, tried: () => { }, finished: (_, result) => Print(result), CancellationToken.None);
    }

    private static void Print(MutantResult result)
    {
        string fate = result.IsDead ? $"dies in {result.Killers[0].Name}" : "SURVIVES";
        TestContext.Progress.WriteLine($"{result.Mutant.Name}: {fate}");
    }
}
