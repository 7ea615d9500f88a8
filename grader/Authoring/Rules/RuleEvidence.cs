using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Shows that each rule is really checked: a mutant breaks it, and a search finds that mutant by this rule.</summary>
/// <param name="baseSeed">The base seed of the trials; null for that of a grade.</param>
internal sealed class RuleEvidence(LabCatalog catalog, BuiltSuite suite, ulong? baseSeed = null)
{
    private const int ScenariosNamedMax = 4;

    private readonly IReadOnlyList<Mutant> _mutants = MutantBank.Open(catalog, suite.Suite.Lab).WithAdvice();

    public IEnumerable<string> Warnings => _mutants.SelectMany(mutant => mutant.Warnings);

    private IReadOnlyList<Rule> Rules => suite.Suite.KeptRules;

    /// <summary>Lists the rules that no mutant breaks, and the mutants that name no rule of the lab.</summary>
    public IEnumerable<string> Problems()
    {
        string[] ids = [.. suite.Suite.Rules.Select(rule => rule.Id)];
        // A rule with general hints belongs to the framework, which checks it. So it needs no mutant in the lab.
        var ownRules = Rules.Where(rule => rule.GeneralHints is null);
        foreach (string id in ownRules.Select(rule => rule.Id).Except(_mutants.SelectMany(mutant => mutant.Breaks)))
            yield return $"no mutant breaks the rule {id}; write one, with the line 'breaks: {id}'";
        foreach (var mutant in _mutants)
        {
            foreach (string id in mutant.Breaks.Except(ids))
                yield return $"the mutant {mutant.Name} breaks '{id}', but there is no such rule; {Nearest.Hint(id, ids, "the README lists them")}";
        }
    }

    /// <summary>Looks for a failure by each rule in the mutants that break it, and prints the results.</summary>
    /// <param name="trialsMax">The largest number of trials of each scenario; it never has more than in a grade.</param>
    /// <returns>Whether each mutant was found by its rules.</returns>
    public bool Run(Func<Rule, bool> isChosen, int trialsMax, TrialThreads threads)
    {
        // Mutants are the author's code, so the bans for students don't apply.
        var compiler = new MutantCompiler(suite, catalog, checksBans: false);
        var work = _mutants.Select(
            mutant => (Mutant: mutant, Rules: Rules.Where(rule => mutant.Breaks.Contains(rule.Id) && isChosen(rule)).ToList()))
            .Where(one => one.Rules.Count > 0).ToList();
        var results = new List<(bool IsFound, string Line)>[work.Count];
        threads.Run("Mutants", work.Count, index =>
        {
            var (mutant, rules) = work[index];
            var subject = compiler.Load(mutant);
            results[index] = rules.ConvertAll(rule => Find(rule, mutant, subject, trialsMax));
        });
        var lines = results.SelectMany(result => result).ToList();
        lines.ForEach(line => threads.Output.WriteLine(line.Line));
        threads.Output.WriteLine($"{suite.Suite.Lab.Name}: {lines.Count(line => line.IsFound)} of {lines.Count} were found by their rule.");
        return lines.TrueForAll(line => line.IsFound);
    }

    // Searches must find the mutant, unless only staged scenarios can check the rule. Of these, take the one that the mutant's file names,
    // or else those of the rule's part, because those of other parts would only take time.
    private List<Scenario> ScenariosFor(Rule rule, Mutant mutant, Subject subject)
    {
        bool needsSearch = rule.OnlyStaged is null;
        var usable = suite.Suite.Scenarios
            .Where(scenario => scenario.IsSearch == needsSearch && !OptionalPart.IsMissing(scenario, subject)).ToList();
        var named = usable.FindAll(scenario => scenario.Name == mutant.ShownIn);
        if (named.Count == 1) return named;
        var ofPart = usable.FindAll(scenario => scenario.Part == rule.Table);
        return ofPart.Count > 0 ? ofPart : usable;
    }

    private (bool IsFound, string Line) Find(Rule rule, Mutant mutant, Subject subject, int trialsMax)
    {
        var scenarios = ScenariosFor(rule, mutant, subject);
        var brokenInstead = new SortedSet<string>(StringComparer.Ordinal);
        for (int trial = 0; trial < trialsMax && scenarios.Exists(scenario => trial < scenario.Trials); trial++)
        {
            foreach (var scenario in scenarios.Where(scenario => trial < scenario.Trials))
            {
                ulong seed = Seeds.Derive(baseSeed ?? Seeds.OfLab(suite.Suite.Lab.Name), scenario.SeedName, trial);
                var run = TrialRunner.Run(scenario, subject, seed, new TrialOptions { Probing = Probing.Never }).Run;
                if ((run.Failure?.Violation ?? run.Advice) is not { } broken) continue;
                if (broken.Rule == rule.Id) return (true, $"  {rule.Id}: {mutant.Name} breaks it in trial {trial + 1} of {scenario.Name}");
                brokenInstead.Add(broken.Rule ?? $"{FailureReport.Word(run.Failure!.Kind)} without a rule");
            }
        }

        string tried = scenarios.Count > ScenariosNamedMax
            ? $"{scenarios.Count} scenarios"
            : string.Join(", ", scenarios.Select(one => one.Name));
        string instead = brokenInstead.Count == 0 ? "it passes" : $"it breaks only {string.Join(", ", brokenInstead)}";
        return (false, $"  {rule.Id}: NOT FOUND in {mutant.Name}; {instead} in {tried}");
    }
}
