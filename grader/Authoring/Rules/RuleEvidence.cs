using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Verifies that a lab's suite really enforces each <i>rule</i>, that is, each requirement that the lab's README states.</summary>
/// <remarks>
/// <para>A check that can never fail goes unnoticed as long as only correct code is tested. So each rule needs a <i>mutant</i>: a solution
/// with a planted bug, whose file names the rule after <c>breaks:</c>. <see cref="Problems"/> only compares these names with the rules.
/// <see cref="Run"/> runs the mutants, and demands a violation of the named rule; failing by another rule doesn't count.</para>
/// <para>The violation must normally be found by a <i>search</i>, a scenario that chooses its steps at random. The exception is a rule that
/// only a scripted (<i>staged</i>) scenario can check. Its <see cref="Rule.OnlyStaged"/> gives the reason, and is null otherwise.</para>
/// </remarks>
/// <param name="baseSeed">The seed from which the trials' seeds are derived; null for the one that a grade uses by default.</param>
internal sealed class RuleEvidence(LabCatalog catalog, BuiltSuite suite, ulong? baseSeed = null)
{
    private const int ScenariosNamedMax = 4;

    // This includes the mutants that break only an advisory rule, which gives a warning and costs no points.
    private readonly IReadOnlyList<Mutant> _mutants = MutantBank.Open(catalog, suite.Suite.Lab).ReadMutantsAndAdvice();

    /// <summary>The warnings about the headers of the mutants' files.</summary>
    public IEnumerable<string> Warnings => _mutants.SelectMany(mutant => mutant.Warnings);

    // KeptRules omits the rules of those parts of the lab that the course has dropped. Those rules need no evidence, but a mutant may still
    // name them.
    private IReadOnlyList<Rule> Rules => suite.Suite.KeptRules;

    /// <summary>Returns a message for each rule that no mutant claims to break, and for each unknown rule that a mutant names.</summary>
    public IEnumerable<string> Problems()
    {
        string[] ids = [.. suite.Suite.Rules.Select(rule => rule.Id)];
        // Only the rules that the framework generates from a lab's declaration have GeneralHints. The framework checks those rules, so the
        // lab needs no mutants for them.
        var authorsRules = Rules.Where(rule => rule.GeneralHints is null);
        foreach (string id in authorsRules.Select(rule => rule.Id).Except(_mutants.SelectMany(mutant => mutant.Breaks)))
            yield return $"no mutant breaks the rule {id}; write one, with the line 'breaks: {id}'";
        foreach (var mutant in _mutants)
        {
            foreach (string id in mutant.Breaks.Except(ids))
                yield return $"the mutant {mutant.Name} breaks '{id}', but there is no such rule; {DidYouMean.Hint(id, ids, "the README lists them")}";
        }
    }

    /// <summary>Runs each mutant until it violates each chosen rule that it claims to break, and prints the results.</summary>
    /// <param name="trialsMax">The maximum number of trials per scenario. A scenario never gets more than it has in a grade.</param>
    /// <returns>Whether all of these violations were found.</returns>
    public bool Run(Func<Rule, bool> isChosen, int trialsMax, TrialThreads threads)
    {
        // Mutants are the author's code, so they may use APIs that are forbidden to students.
        var compiler = new MutantCompiler(suite, catalog, checksBans: false);
        var claims = _mutants
            .Select(mutant => (Mutant: mutant, Rules: Rules.Where(rule => mutant.Breaks.Contains(rule.Id) && isChosen(rule)).ToList()))
            .Where(claim => claim.Rules.Count > 0).ToList();
        var results = new List<(bool IsFound, string Line)>[claims.Count];
        threads.Run("Mutants", claims.Count, index =>
        {
            var (mutant, rules) = claims[index];
            var loadedMutant = compiler.Load(mutant);
            results[index] = rules.ConvertAll(rule => FindViolation(rule, mutant, loadedMutant, trialsMax));
        });
        var findings = results.SelectMany(result => result).ToList();
        findings.ForEach(finding => threads.Output.WriteLine(finding.Line));
        threads.Output.WriteLine(
            $"{suite.Suite.Lab.Name}: {findings.Count(finding => finding.IsFound)} of {findings.Count} were found by their rule.");
        return findings.TrueForAll(finding => finding.IsFound);
    }

    // Returns the scenarios in which to look for a violation. To save time, the choice is as narrow as possible. No other scenario is tried
    // if these find nothing.
    private List<Scenario> ScenariosFor(Rule rule, Mutant mutant, Subject loadedMutant)
    {
        bool needsSearch = rule.OnlyStaged is null;
        // IsMissing excludes the scenarios of an optional part that the mutant doesn't implement.
        var usable = suite.Suite.Scenarios
            .Where(scenario => scenario.IsSearch == needsSearch && !OptionalPart.IsMissing(scenario, loadedMutant)).ToList();
        // ShownIn is the scenario that the mutant's file names as catching the bug, if it names any.
        var named = usable.FindAll(scenario => scenario.Name == mutant.ShownIn);
        if (named.Count == 1) return named;
        // The README states its rules in tables, and a table is usually named after a part.
        var ofPart = usable.FindAll(scenario => scenario.Part == rule.Table);
        return ofPart.Count > 0 ? ofPart : usable;
    }

    // Runs the first trial of every scenario, then the second, and so on, until the rule is violated. Line is the text for the report.
    private (bool IsFound, string Line) FindViolation(Rule rule, Mutant mutant, Subject loadedMutant, int trialsMax)
    {
        var scenarios = ScenariosFor(rule, mutant, loadedMutant);
        var brokenInstead = new SortedSet<string>(StringComparer.Ordinal);
        for (int trial = 0; trial < trialsMax && scenarios.Exists(scenario => trial < scenario.Trials); trial++)
        {
            foreach (var scenario in scenarios.Where(scenario => trial < scenario.Trials))
            {
                ulong seed = Seeds.Derive(baseSeed ?? Seeds.OfLab(suite.Suite.Lab.Name), scenario.SeedName, trial);
                // Probing would repeat a failed trial just to explain it, which isn't needed here.
                var run = TrialRunner.Run(scenario, loadedMutant, seed, new TrialOptions { Probing = Probing.Never }).Run;
                // An advisory rule doesn't fail the run, so its violation is in Advice.
                if ((run.Failure?.Violation ?? run.Advice) is not { } broken) continue;
                if (broken.Rule == rule.Id) return (true, $"  {rule.Id}: {mutant.Name} breaks it in trial {trial + 1} of {scenario.Name}");
                brokenInstead.Add(broken.Rule ?? $"{FailureReport.KindName(run.Failure!.Kind)} without a rule");
            }
        }

        string tried = scenarios.Count > ScenariosNamedMax
            ? $"{scenarios.Count} scenarios"
            : string.Join(", ", scenarios.Select(scenario => scenario.Name));
        string instead = brokenInstead.Count == 0 ? "it passes" : $"it breaks only {string.Join(", ", brokenInstead)}";
        return (false, $"  {rule.Id}: NOT FOUND in {mutant.Name}; {instead} in {tried}");
    }
}
