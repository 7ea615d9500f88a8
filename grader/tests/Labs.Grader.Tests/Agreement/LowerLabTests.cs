using System.Globalization;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a correct solution of one lab costs no points in the next, unless its README warns of that design.</summary>
/// <remarks><c>.ci/long</c> sets <c>LABS_LOWER</c> to a seed and a number of trials, separated by a comma.</remarks>
[Category("Thorough")]
public sealed class LowerLabTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    private static readonly SlowDesign[] SlowDesigns =
    [
        new("raft", ["no-eager-replication"], "Send a new command at once", "sends a new command only with its next heartbeat"),
        new("raft", ["applies-on-a-timer", "late-and-seldom"], "Apply a committed command at once", "committed commands on a timer"),
        new("raft", ["compacts-on-a-timer", "late-and-seldom"], "save the shorter log at once", "shortens its log on a timer"),
    ];

    // A variant that checks its own lab's promises is not meant for the tests of another.
    private static IEnumerable<TestCaseData> Pairs =>
        from lab in BuiltLab.All
        from lower in lab.Lab.BuildsOn
        from variant in VariantsOf(lower)
        where variant.Name != "checks-promises"
        select new TestCaseData(lab.Name, lower, variant.Name);

    [Test]
    public void Each_slow_design_has_a_variant_a_warning_and_a_hint()
    {
        foreach (var design in SlowDesigns)
        {
            var above = BuiltLab.All.Where(lab => lab.Lab.BuildsOn.Contains(design.Lab));

            Assert.That(VariantsOf(design.Lab).Select(variant => variant.Name), Is.SupersetOf(design.Variants));
            Assert.That(Read($"labs/{design.Lab}/README.md"), Does.Contain(design.Warning).IgnoreCase);
            Assert.That(above.Select(lab => Read($"labs/{lab.Name}/FAILURES.md")), Has.Some.Contains(design.Cause));
        }
    }

    [TestCaseSource(nameof(Pairs))]
    [Category("Long")]
    public void The_reference_fails_on_a_lower_variant_only_for_a_stated_cause(string lab, string lower, string variant)
    {
        string[] settings = (Environment.GetEnvironmentVariable("LABS_LOWER") ?? "0x1,1").Split(',');
        var subject = LoadOn(lab, lower, VariantsOf(lower).Single(one => one.Name == variant).Files);
        var designs = SlowDesigns.Where(design => design.Lab == lower && design.Variants.Contains(variant)).ToList();

        var unexplained =
            from scenario in Catalog.LoadSuite(lab).Suite.Scenarios
            where scenario.Points > 0
            from trial in Enumerable.Range(0, int.Parse(settings[1], CultureInfo.InvariantCulture))
            let seed = Seeds.Derive(Seeds.Parse(settings[0]), scenario.SeedName, trial)
            let run = TrialRunner.Run(scenario, subject, seed).Run
            where run.Failure is { } failure ? !IsExplained(failure, designs) : run.Inconclusive is not null && !scenario.IsSearch
            select $"{scenario.Name}, seed {Seeds.Format(seed)}: {run.Failure?.Reason ?? run.Inconclusive}";

        Assert.That(string.Join('\n', unexplained), Is.Empty);
    }

    /// <summary>Loads the references of a lab and of its lower labs, with other files for one of these.</summary>
    internal static Subject LoadOn(string lab, string lower, IReadOnlyList<SourceFile> files)
    {
        var suite = Catalog.LoadSuite(lab);
        var images =
            from one in suite.Suite.Lab.BuildsOn.Prepend(lab).Select(Catalog.LabOf)
            let sources = one.Name == lower ? files : MutantBank.Open(Catalog, one).Reference
            select RoslynCompiler.CompileLab(one, sources, suite.Files.Contracts).Image;
        return Subject.Load([.. images]);
    }

    private static IEnumerable<Mutant> VariantsOf(string lab) => MutantBank.Open(Catalog, Catalog.LabOf(lab)).CorrectVariants();

    private static bool IsExplained(Failure failure, List<SlowDesign> designs)
    {
        if (failure.Violation.See?.Split('#') is not [var page, var anchor])
            return false;
        string heading = anchor.Replace('-', ' ');
        var hints = Read(page).Split(" ## ").Where(section => section.StartsWith(heading, StringComparison.OrdinalIgnoreCase));
        return hints.Any(section => designs.Exists(design => section.Contains(design.Cause, StringComparison.Ordinal)));
    }

    // A phrase may continue on the next line.
    private static string Read(string page) =>
        string.Join(' ', File.ReadLines(Path.Combine(BuiltLab.RootFolder, page)).Select(line => line.Trim()));

    /// <summary>A design that its own lab accepts, but that is too slow for a later lab.</summary>
    /// <param name="Lab">Its own lab.</param>
    /// <param name="Variants">The variants with this design.</param>
    /// <param name="Warning">The words with which its README warns of it.</param>
    /// <param name="Cause">The words with which a later lab's hints name it.</param>
    private sealed record SlowDesign(string Lab, string[] Variants, string Warning, string Cause);
}
