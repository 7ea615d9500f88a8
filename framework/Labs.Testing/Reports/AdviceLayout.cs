using Labs.Simulation;
using static Labs.Testing.ReportLine;

namespace Labs.Testing;

/// <summary>Turns the <see cref="Advice"/> from many trials (findings that cost no points) into a few blocks of text, without repeating
/// itself or the reported failures.</summary>
/// <remarks>A finding is either a wrong state that the student's <i>probe</i>, an optional inspection interface, has shown, or a broken
/// advisory rule.</remarks>
/// <param name="rules">The lab's rules, whose sentences the blocks quote.</param>
internal sealed class AdviceLayout(IReadOnlyList<Rule> rules)
{
    public const string Title = "Advice (no points lost): ";

    /// <summary>Converts the path of a source file or a page into one that the reader can open.</summary>
    public Func<string, string> PathFor { get; init; } = static path => path;

    /// <summary>Returns one block for each distinct wrong state, and then one for each broken rule.</summary>
    /// <remarks>A wrong state is left out if its scenario has failed, or if the reason of any failure already begins with that
    /// state.</remarks>
    /// <param name="found">The advice, in the order of the scenarios and their trials.</param>
    public IEnumerable<AdviceBlock> Blocks(IReadOnlyList<Advice> found, IReadOnlyList<FailureReport> failures)
    {
        var reportedMarks = failures.Select(failure => MarkOf(failure.Violation)).ToHashSet();
        var failedScenarios = failures.Select(failure => failure.Scenario).ToHashSet();
        var states = found.Where(advice => advice.IsOfProbe && !failedScenarios.Contains(advice.Scenario.Name))
            .GroupBy(advice => MarkOf(advice.Finding))
            .Where(alike => !reportedMarks.Contains(alike.Key));
        var brokenRules = found.Where(advice => !advice.IsOfProbe).DistinctBy(advice => advice.Finding.Rule);
        return states.Select(alike => WrongStateBlock([.. alike]))
            .Concat(brokenRules.Select(advice => Block(advice, advice.Finding.Text)));
    }

    // Identifies a finding regardless of its names and numbers. A failure that followed a wrong state has that state as its Cause. The kind
    // is a dummy, so that failures of any kind can be compared with advice.
    private static FailureSignature MarkOf(Violation found) => FailureSignature.Of("advice", found.Cause ?? found);

    private AdviceBlock WrongStateBlock(Advice[] alike)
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
        // A fresh finding may state its rule with the limit of one particular check, but a stored result keeps only the rule's id. Always
        // quote the lab's general sentence, so that both look the same.
        var withRuleSentence = advice.Finding with { Demand = rules.FirstOrDefault(rule => rule.Id == advice.Finding.Rule)?.Sentence };
        if (!advice.IsOfProbe)
            lines.Add(Labelled("rule", withRuleSentence.RuleText()));
        if (advice.Finding.See is { } section)
            lines.Add(Labelled("read", PathFor(section), LineStyle.Link));
        return new AdviceBlock(advice, lines);
    }
}

/// <summary>The lines of one piece of advice.</summary>
/// <param name="Advice">The first occurrence, whose trial the student can replay.</param>
/// <param name="Lines">The finding, its rule, and the page to read.</param>
internal sealed record AdviceBlock(Advice Advice, IReadOnlyList<ReportLine> Lines)
{
    /// <summary>Returns the lines, followed by the command that replays the trial, which is built from its scenario and seed.</summary>
    public IEnumerable<ReportLine> WithReplayCommand(Func<Scenario, ulong, string> replayOf) =>
        Lines.Append(Labelled("run", replayOf(Advice.Scenario, Advice.Seed), LineStyle.Command));
}
