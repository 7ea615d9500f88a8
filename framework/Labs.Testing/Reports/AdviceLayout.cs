using Labs.Simulation;
using static Labs.Testing.ReportLine;

namespace Labs.Testing;

/// <summary>Chooses the advice to give, and lays it out. All commands, <c>dotnet test</c> and the report files show these lines.</summary>
internal sealed class AdviceLayout(IReadOnlyList<Rule> rules)
{
    public const string Title = "Advice (no points lost): ";

    /// <summary>Converts the path of a source file or a page into one that the reader can open.</summary>
    public Func<string, string> PathFor { get; init; } = static path => path;

    /// <summary>Returns each wrong state and each rule once. A wrong state is left out if its scenario has a failure, or if a failure
    /// already begins with it.</summary>
    /// <param name="found">The advice, in the order of the scenarios and their trials.</param>
    public IEnumerable<AdviceBlock> Blocks(IReadOnlyList<Advice> found, IReadOnlyList<FailureReport> failures)
    {
        var known = failures.Select(failure => MarkOf(failure.Violation)).ToHashSet();
        var failed = failures.Select(failure => failure.Scenario).ToHashSet();
        var states = found.Where(advice => advice.IsOfProbe && !failed.Contains(advice.Scenario.Name))
            .GroupBy(advice => MarkOf(advice.Finding))
            .Where(alike => !known.Contains(alike.Key));
        var broken = found.Where(advice => !advice.IsOfProbe).DistinctBy(advice => advice.Finding.Rule);
        return states.Select(alike => OfState([.. alike])).Concat(broken.Select(advice => Block(advice, advice.Finding.Text)));
    }

    private static FailureMark MarkOf(Violation found) => FailureMark.Of("advice", found.Cause ?? found);

    private AdviceBlock OfState(Advice[] alike)
    {
        int others = alike.DistinctBy(advice => advice.Scenario.Name).Count() - 1;
        string also = others switch
        {
            0 => "",
            1 => " (also in 1 other scenario)",
            _ => $" (also in {others} other scenarios)",
        };
        return Block(alike[0], $"your probe shows that {alike[0].Finding.Text}{also}");
    }

    private AdviceBlock Block(Advice advice, string text)
    {
        List<ReportLine> lines = [new("", Title + TraceText.Plain(PathFor(text)))];
        // A result stores only the rule's name, so no route shows the limit of the single check.
        var stated = advice.Finding with { Demand = rules.FirstOrDefault(rule => rule.Id == advice.Finding.Rule)?.Sentence };
        if (!advice.IsOfProbe)
            lines.Add(Labelled("rule", stated.RuleText()));
        if (advice.Finding.See is { } section)
            lines.Add(Labelled("read", PathFor(section), LineStyle.Link));
        return new AdviceBlock(advice, lines);
    }
}

/// <summary>The lines of one piece of advice.</summary>
/// <param name="Advice">The first trial that has shown it.</param>
/// <param name="Lines">The finding, its rule, and the page to read.</param>
internal sealed record AdviceBlock(Advice Advice, IReadOnlyList<ReportLine> Lines)
{
    /// <summary>Returns the lines, and the command that repeats the trial.</summary>
    public IEnumerable<ReportLine> With(Func<Scenario, ulong, string> replayOf) =>
        Lines.Append(Labelled("run", replayOf(Advice.Scenario, Advice.Seed), LineStyle.Command));
}
