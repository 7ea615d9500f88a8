using Labs.Simulation;
using static Labs.Testing.ReportLine;

namespace Labs.Testing;

/// <summary>Turns the <see cref="Advice"/> from many trials (findings that cost no points) into a few blocks of text, without repeating
/// itself or the reported failures.</summary>
/// <remarks>A finding is one of two things. The student's <i>probe</i>, an optional interface that exposes a server's state, has shown a
/// wrong state. Or the trial has broken a rule that the lab declares as only advisory.</remarks>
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
        var reportedSignatures = failures.Select(failure => SignatureOf(failure.Violation)).ToHashSet();
        var failedScenarios = failures.Select(failure => failure.Scenario).ToHashSet();
        var states = found.Where(advice => advice.IsOfProbe && !failedScenarios.Contains(advice.Scenario.Name))
            .GroupBy(advice => SignatureOf(advice.Finding))
            .Where(alike => !reportedSignatures.Contains(alike.Key));
        var brokenRules = found.Where(advice => !advice.IsOfProbe).DistinctBy(advice => advice.Finding.Rule);
        return states.Select(alike => WrongStateBlock([.. alike]))
            .Concat(brokenRules.Select(advice => Block(advice, advice.Finding.Text)));
    }

    // Returns a key that is equal for findings that differ only in their names and numbers. If a wrong state preceded a failure, that state
    // (the Cause) stands for the failure. "advice" replaces the kind of failure, so that failures of any kind can match advice.
    private static FailureSignature SignatureOf(Violation found) => FailureSignature.Of("advice", found.Cause ?? found);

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
        // Demand is the rule's sentence, which RuleText prints. A fresh finding may have it with the limit of one particular check, and a
        // finding from a stored result lacks it. Always use the lab's general sentence, so that both look the same.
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
