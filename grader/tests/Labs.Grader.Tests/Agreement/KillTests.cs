using System.Globalization;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the labs' checks still fire. Each line of a file in <c>Kills</c> is a trial in which one kills a mutant.</summary>
/// <remarks>A rule often has several checks, and the next one would hide a lost one. So the time and the text must match, too.</remarks>
[Category("Thorough")]
public sealed class KillTests
{
    private const string Help = "see .github/CONTRIBUTING.md#what-the-gate-protects";

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Each_safety_rule_and_each_property_has_a_kill(BuiltLab lab)
    {
        var rules = lab.Suite.Rules.Where(rule => !rule.IsAdvice && (rule.Kind == FailureKind.Safety || rule.IsProperty));

        Assert.That(rules.Select(rule => rule.Id).Except(KillsOf(lab).Select(kill => kill.Rule)), Is.Empty, $"Add a line; {Help}.");
    }

    // A student who works on one part has not read the rules of the later parts. A table that names no part holds in all of them.
    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void No_kill_cites_a_rule_of_a_later_part(BuiltLab lab)
    {
        var parts = lab.Suite.Lab.Parts.Select(part => part.Name).ToList();
        var tables = lab.Suite.Rules.ToDictionary(rule => rule.Id, rule => rule.Table);

        var early = KillsOf(lab).Where(kill => parts.IndexOf(tables[kill.Rule]) > parts.IndexOf(lab.Suite.Find(kill.Scenario)!.Part));

        Assert.That(early, Is.Empty, "Let the check cite a rule of its scenario's part, or of an earlier one.");
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Each_listed_mutant_dies_in_the_same_way(BuiltLab lab)
    {
        var bank = MutantBank.Open(Catalog, lab.Lab);
        var compiler = new MutantCompiler(Catalog.LoadSuite(lab.Name), Catalog, checksBans: false);
        var kills = KillsOf(lab);
        var mutants = kills.Select(kill => kill.Mutant).Distinct().Select(name => Find(bank, name));
        // These trials need none of the woven guards, and are faster without them.
        var subjects = compiler.CompileAll([.. mutants], "mutant", CancellationToken.None)
            .ToDictionary(one => one.Mutant.Name, one => Subject.Load(one.Submission.Job.Images, weave: false));

        var repeated = kills.ConvertAll(kill => Repeat(lab, subjects[kill.Mutant], kill));

        var lost = kills.Where((kill, index) => ApprovedFile.IsApproving ? repeated[index] is null : repeated[index] != kill);
        Assert.That(string.Join('\n', lost), Is.Empty, $"These checks no longer fire in this way; {Help}.");
        Approved.Check(string.Concat(repeated.Select(kill => $"{kill}\n")), NameOf(lab));
    }

    // A bug that no student would write is not in the bank, but may be the only way to reach a check.
    private static Mutant Find(MutantBank bank, string name)
    {
        string beside = Path.GetFullPath($"../checks/{name}.mutant", bank.Folder);
        return bank.Find(File.Exists(beside) ? beside : name);
    }

    private static string NameOf(BuiltLab lab) => $"Agreement/Kills/{lab.Name}";

    private static List<Kill> KillsOf(BuiltLab lab) => [.. File.ReadLines(Approved.PathOf(NameOf(lab))).Select(Kill.Parse)];

    // A changed scenario may show the bug in another trial. Only an approval looks for it.
    private static Kill? Repeat(BuiltLab lab, Subject subject, Kill kill)
    {
        var scenario = lab.Suite.Find(kill.Scenario) ?? throw new AssertionException($"{lab} has no scenario {kill.Scenario}");
        foreach (int trial in Enumerable.Range(1, ApprovedFile.IsApproving ? scenario.Trials : 0).Prepend(kill.Trial).Distinct())
        {
            ulong seed = Seeds.Derive(Seeds.OfLab(lab.Name), scenario.SeedName, trial - 1);
            var result = TrialRunner.Run(scenario, subject, seed, new TrialOptions { Probing = Probing.Never });
            if (result is not { Verdict: Verdict.Failed, Run.Failure: { } failure } || failure.Rule != kill.Rule)
                continue;

            string text = string.Concat(PlainText.Line(failure.Violation.Text).EnumerateRunes().Take(Kill.TextLengthMax)).TrimEnd();
            if (kill.Fits(text))
                return kill with { Trial = trial, End = $"{failure.Kind} at {TraceText.Time(failure.At)}", Text = text };
        }

        return null;
    }

    private sealed record Kill(string Rule, string Mutant, string Scenario, int Trial = 1, string End = "", string Text = "")
    {
        public const int TextLengthMax = 300;

        private const string Separator = " | ";

        public static Kill Parse(string line) => line.Split(Separator, 6) switch
        {
            [var rule, var mutant, var scenario] => new(rule, mutant, scenario),
            [var rule, var mutant, var scenario, var trial, var end, var text] =>
                new(rule, mutant, scenario, int.Parse(trial, CultureInfo.InvariantCulture), end, text),
            _ => throw new AssertionException($"'{line}' is not of the form 'RULE | MUTANT | SCENARIO'"),
        };

        /// <summary>Whether a text has the same words, apart from numbers and quoted values. Either text may be cut off.</summary>
        public bool Fits(string text) => Letters(Text).Zip(Letters(text)).All(pair => pair.First == pair.Second);

        public override string ToString() => string.Join(Separator, Rule, Mutant, Scenario, Trial, End, Text);

        private static IEnumerable<char> Letters(string text) =>
            text.Split('"').Where((_, index) => index % 2 == 0).SelectMany(part => part).Where(char.IsLetter);
    }
}
