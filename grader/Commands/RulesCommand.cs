using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary><c>labs rules LAB</c>: checks that the handout, the suite and the mutants agree on the lab's rules.</summary>
/// <param name="context">The command's context.</param>
internal sealed class RulesCommand(CommandContext context)
{
    private const int TrialsMax = 100_000;

    private readonly Argument<string> _lab = Inputs.Lab();
    private readonly Option<bool> _write = new("--write") { Description = "Write the rules into the tables of the handout" };
    private readonly Option<bool> _search =
        new("--search") { Description = "Also check that a search finds each rule's mutant by this rule" };
    private readonly Option<string[]> _rules =
        new("--rule") { HelpName = "ID", Description = "Search only for this rule; can be repeated" };
    private readonly Option<int?> _trials =
        Inputs.Count("--trials", "At most this many trials of each search (default: those of a grade)", TrialsMax);
    private readonly Option<ulong?> _seed = Inputs.Seed("The base seed of the trials; 'random' picks one (default: that of a grade)");
    private readonly Option<int?> _jobs = Inputs.Count("--jobs", "The number of mutants to run at the same time (default: one for each processor)", 1024);

    public Command Make()
    {
        var command = new Command("rules", "Checks that the handout states each rule of the suite, and that a mutant breaks it.")
        {
            _lab, _write, _search, _rules, _trials, _seed, _jobs,
        };
        command.SetAction(Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        var catalog = LabCatalog.Find(context);
        var built = catalog.Open(parsed.GetRequiredValue(_lab));
        var (lab, rules, chosen) = (built.Suite.Lab.Name, built.Suite.Rules, parsed.GetValue(_rules) ?? []);
        if (rules.Count == 0)
            throw new InputException($"the suite of {lab} has no class Rules; the guide for lab authors says how to add it");
        if (chosen.Except(rules.Select(rule => rule.Id)).FirstOrDefault() is { } unknown)
            throw new InputException(
                $"{lab} has no rule '{unknown}'; {Nearest.Hint(unknown, rules.Select(rule => rule.Id), "the handout lists them")}");
        var tables = new RuleTables(Path.Combine(catalog.LabsFolder, lab), built.Suite);
        if (parsed.GetValue(_write)) tables.Write();
        var chain = new RuleChain(catalog, built, parsed.GetValue(_seed));
        List<string> problems = [.. tables.Problems(), .. chain.Problems()];
        problems.ForEach(context.Print);
        if (problems.Count == 0) context.Print($"{lab}: the handout states all {Count(rules.Count, "rule")}, and each has a mutant.");
        foreach (var rule in rules.Where(rule => rule.OnlyStaged is not null))
            context.Print($"  Only a staged scenario checks {rule.Id}: {rule.OnlyStaged}");
        var threads = new TrialThreads(parsed.GetValue(_jobs) ?? Environment.ProcessorCount, context);
        bool areFound = (!parsed.GetValue(_search) && chosen.Length == 0)
            || chain.Run(rule => chosen.Length == 0 || chosen.Contains(rule.Id), parsed.GetValue(_trials) ?? TrialsMax, threads);
        return problems.Count == 0 && areFound ? ExitStatus.Passed : ExitStatus.PointsLost;
    }
}
