using System.Globalization;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>A few trials of one scenario on the reference solution, and the limits that they have applied.</summary>
internal sealed class ScenarioSample
{
    // These are the trials of a release's recording.
    private const int DrawnTrials = 2;

    private const string WithoutRule = "other waits";

    private readonly BuiltLab _lab;
    private readonly Scenario _scenario;
    private readonly List<(string Rule, long Limit)> _limits = [];
    private readonly List<TrialResult> _drawn = [];
    private ulong _digest;

    public ScenarioSample(BuiltLab lab, Scenario scenario)
    {
        (_lab, _scenario) = (lab, scenario);
        for (int trial = 0; trial < DrawnTrials; trial++) _drawn.Add(Run(Seeds.Derive(1, scenario.SeedName, trial), new TrialOptions()));
        if (scenario.IsSearch) RunEndings();
    }

    /// <summary>The ids of the rules whose limits were applied.</summary>
    public IEnumerable<string> Rules => _limits.Select(one => one.Rule);

    /// <summary>Returns the result of a drawn trial, which runs only if it is not in the sample.</summary>
    public TrialResult ResultOf(ulong seed) => _drawn.Find(result => result.Seed == seed) ?? TrialRunner.Run(_scenario, _lab.Subject, seed);

    /// <summary>Returns one line: the name, a digest of the trace hashes, and how often each limit was applied.</summary>
    public override string ToString()
    {
        var rules = _limits.GroupBy(one => one.Rule, one => one.Limit).OrderBy(rule => rule.Key, StringComparer.Ordinal).Select(Describe);
        return string.Join(" | ", [_scenario.Name, $"{(uint)_digest:x8}", .. rules]);
    }

    // Most limits of a search are in its rare endings. So each of them also runs as a plan of one step.
    private void RunEndings()
    {
        var empty = new TrialOptions { Schedule = new Schedule([]), Probing = Probing.Always, Servers = _scenario.Servers };
        var steps = Run(seed: 1, empty).Run.Search!.Steps.Select(step => step.Example).OfType<string>();
        foreach (string ending in steps.Where(step => step.StartsWith("at the ", StringComparison.Ordinal)))
            Run(seed: 1, empty with { Schedule = new Schedule([new PlanStep(1, ending).Key]) });
    }

    private TrialResult Run(ulong seed, TrialOptions options)
    {
        List<(string Rule, long Limit)> applied = [];
        options = options with { OnLimit = (rule, limit) => applied.Add((rule ?? WithoutRule, limit)) };
        var result = TrialRunner.Run(_scenario, _lab.Subject, seed, options);
        Assert.That(result.Run.Failure?.Reason ?? result.Run.Inconclusive, Is.Null, _scenario.Name);

        // A wait without a rule may show only as a margin.
        var others = result.Run.Margins.Where(margin => margin.IsTime).Select(margin => margin.Limit);
        _limits.AddRange(applied);
        _limits.AddRange(others.Except(applied.Select(one => one.Limit)).Select(limit => (WithoutRule, limit)));
        _digest = unchecked((31 * _digest) + result.Run.TraceHash);
        return result;
    }

    private string Describe(IGrouping<string, long> limits)
    {
        bool isAmount = _lab.Suite.Rules.OfType<AmountRule>().Any(rule => rule.Id == limits.Key);
        var uses = limits.Order().CountBy(limit => limit).Select(use => $"{Write(use.Key)} (x{use.Value})");
        return $"{limits.Key} {string.Join(", ", uses)}";

        string Write(long limit) => isAmount
            ? limit.ToString(CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{(decimal)limit / TimeSpan.TicksPerSecond} s");
    }
}
