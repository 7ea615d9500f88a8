using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary><c>labs rules LAB</c>: checks that the handout, the suite and the mutants agree on the lab's rules.</summary>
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
        var (lab, rules, chosen) = (built.Suite.Lab.Name, built.Suite.KeptRules, parsed.GetValue(_rules) ?? []);
        if (rules.Count == 0)
            throw new InputException($"the suite of {lab} has no class Rules; the guide for lab authors says how to add it");
        if (chosen.Except(rules.Select(rule => rule.Id)).FirstOrDefault() is { } unknown)
            throw new InputException(
                $"{lab} has no rule '{unknown}'; {Nearest.Hint(unknown, rules.Select(rule => rule.Id), "the README lists them")}");
        var tables = new RuleTables(Path.Combine(Catalog.LabsFolder, lab), built.Suite);
        if (parsed.GetValue(_write)) tables.Write();
        var evidence = new RuleEvidence(Catalog, built, parsed.GetValue(_seed));
        foreach (string warning in evidence.Warnings) Context.Error.WriteLine($"Warning: {warning}");
        List<string> problems = [.. tables.Problems(), .. evidence.Problems(), .. LooseChecks.InHidden(built)];
        problems.AddRange(UnusedProperties.In(built.Suite, () => TrustedSolution.Load(Catalog, built, null, []), Context.Cancel));
        foreach (string line in DroppedParts.Describe(Catalog, built.Suite)) Context.Print(line);
        problems.ForEach(Context.Print);
        int general = rules.Count(rule => rule.GeneralHints is not null);
        string mutants = general == 0 ? ", and each has a mutant" : general < rules.Count ? ", and each that you have added has a mutant" : "";
        if (problems.Count == 0) Context.Print($"{lab}: the README states all {Count(rules.Count, "rule")}{mutants}.");
        foreach (var rule in rules.Where(rule => rule.OnlyStaged is not null))
            Context.Print($"  Only a staged scenario checks {rule.Id}: {rule.OnlyStaged}");
        var threads = new TrialThreads(Inputs.JobsIn(parsed, _jobs), Context);
        bool areFound = (!parsed.GetValue(_search) && chosen.Length == 0)
            || evidence.Run(rule => chosen.Length == 0 || chosen.Contains(rule.Id), parsed.GetValue(_trials) ?? TrialsMax, threads);
        return problems.Count == 0 && areFound ? ExitStatus.Passed : ExitStatus.PointsLost;
    }
}
