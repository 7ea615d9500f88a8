using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs rules LAB</c>, which checks for a lab's author that the suite demands only what students were told, and that
/// its checks can fail.</summary>
/// <remarks>
/// <para>A <i>rule</i> is one requirement on students' code, declared in the suite's class <c>Rules</c>. Each rule must appear in the
/// tables of the lab's README. Unless it comes from the framework, it also needs a <i>mutant</i>: a solution with a deliberate bug that
/// breaks the rule.</para>
/// <para>By default, a mutant only has to name the rule in its file. With <c>--search</c> or <c>--rule</c>, the mutants are also run. The
/// violation must then show up in a <i>search</i> (a scenario with random steps), unless the rule says that only a scripted (<i>staged</i>)
/// scenario can check it.</para>
/// </remarks>
internal sealed class RulesCommand(CommandContext context)
    : LabsCommand(context, "rules", "Checks that each rule of a lab's suite is stated in the README, and is broken by some mutant.")
{
    private const int TrialsMax = 100_000;

    private readonly Option<bool> _write = Inputs.Flag("--write", "Write the rules into the tables of the lab's README");
    private readonly Option<bool> _search = Inputs.Flag("--search", "Also check that each rule's mutant breaks that rule in a search");
    private readonly Option<string[]> _rules = Inputs.Values("--rule", "ID", "Search only for this rule; can be repeated");
    private readonly Option<int?> _trials =
        Inputs.Count("--trials", "At most this many trials of each search (default: those of a grade)", TrialsMax);
    private readonly Option<ulong?> _seed = Inputs.Seed("The base seed of the trials; 'random' picks one (default: that of a grade)");
    private readonly Option<int?> _jobs = Inputs.Jobs("mutants to run");

    protected override Symbol[] Symbols => [LabArgument, _write, _search, _rules, _trials, _seed, _jobs];

    protected override int Run(ParseResult parsed)
    {
        var built = OpenLab(parsed);
        // KeptRules omits the rules of the parts that the course has dropped from the lab.
        var rules = built.Suite.KeptRules;
        string[] chosenIds = parsed.GetValue(_rules) ?? [];
        CheckIds(built.Suite.Lab.Name, rules, chosenIds);

        var readme = new RuleTables(Path.Combine(Catalog.LabsFolder, built.Suite.Lab.Name), built.Suite);
        if (parsed.GetValue(_write)) readme.Write();

        // The evidence that a rule is enforced is a mutant whose file names that rule. This only reads the mutants' files.
        var evidence = new RuleEvidence(Catalog, built, parsed.GetValue(_seed));
        foreach (string warning in evidence.Warnings) Context.Error.WriteLine($"Warning: {warning}");
        var problems = FindProblems(built, readme, evidence);
        PrintFindings(built.Suite, problems);

        var threads = new TrialThreads(Inputs.JobsIn(parsed, _jobs), Context);
        if (parsed.GetValue(_search) || chosenIds.Length > 0)
        {
            // No scenario gets more trials than in a grade, so the default of TrialsMax means no further limit.
            int trials = parsed.GetValue(_trials) ?? TrialsMax;
            bool hasSeenAllViolations = evidence.Run(rule => chosenIds.Length == 0 || chosenIds.Contains(rule.Id), trials, threads);
            if (!hasSeenAllViolations) return ExitStatus.PointsLost;
        }

        return problems.Count == 0 ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    private static void CheckIds(string lab, IReadOnlyList<Rule> rules, string[] chosenIds)
    {
        if (rules.Count == 0)
            throw new InputException($"the suite of {lab} has no class Rules; the guide for lab authors says how to add it");
        if (chosenIds.Except(rules.Select(rule => rule.Id)).FirstOrDefault() is { } unknown)
            throw new InputException(
                $"{lab} has no rule '{unknown}'; {DidYouMean.Hint(unknown, rules.Select(rule => rule.Id), "the README lists them")}");
    }

    private List<string> FindProblems(BuiltSuite built, RuleTables readme, RuleEvidence evidence) =>
    [
        // Differences between the README's tables and the suite's rules.
        .. readme.Problems(),
        // Rules that no mutant names, and mutants that name an unknown rule.
        .. evidence.Problems(),
        // Hidden scenarios are not given to students, so every check and time limit in them must come from a rule in the README.
        .. LooseChecks.FindInHidden(built),
        .. UnstatedTimeLimits.FindInHidden(built),
        // A property is a rule of a protocol, such as "every value that is broadcast is delivered". It tests nothing if no trial triggers
        // its condition. To find out, this runs the reference solution, but only if the suite has properties.
        .. UnusedProperties.FindIn(built.Suite, () => TrustedSolution.Load(Catalog, built, folder: null, models: []), Context.Cancel),
    ];

    private void PrintFindings(Suite suite, List<string> problems)
    {
        var rules = suite.KeptRules;
        foreach (string line in DroppedParts.Describe(Catalog, suite)) Context.Print(line);
        problems.ForEach(Context.Print);
        if (problems.Count == 0)
            Context.Print($"{suite.Lab.Name}: the README states all {Count(rules.Count, "rule")}{ClauseOnMutants(rules)}.");
        // OnlyStaged holds the author's reason why no search can check the rule.
        foreach (var rule in rules.Where(rule => rule.OnlyStaged is not null))
            Context.Print($"  Only a staged scenario checks {rule.Id}: {rule.OnlyStaged}");
    }

    // Returns the end of the success message. Only the framework's own rules have GeneralHints, and those rules need no mutant.
    private static string ClauseOnMutants(IReadOnlyList<Rule> rules)
    {
        int frameworkRules = rules.Count(rule => rule.GeneralHints is not null);
        if (frameworkRules == 0) return ", and each has a mutant";
        return frameworkRules < rules.Count ? ", and each that you have added has a mutant" : "";
    }
}
