using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The failed scenarios of one run, with the one to look at first and a line for each of the others.</summary>
/// <param name="failures">A report for each failed scenario, in the order of the suite; not empty.</param>
public sealed class FailureOverview(IReadOnlyList<FailureReport> failures)
{
    private const int OthersMax = 10;
    private const int WidthMax = 150;

    /// <summary>The failure to look at first. It is in the earliest part. There, it names a line of code, happens in most trials, is from
    /// a staged scenario, breaks the rule that most scenarios break, and has a short run, in this order. If no code is written yet, it is
    /// the suite's first.</summary>
    /// <remarks>A staged scenario's name and comment say what it does, whereas a search's trial must be shrunk first. So if a staged
    /// scenario of a later part breaks the same rule in most trials, it replaces a search or a rare failure. A specific wrong result comes
    /// before a history that no order explains, which is harder to understand. A trial that the grader had to end, such as a hang, has
    /// neither a hint nor a picture, so any failure with those comes before it.</remarks>
    public FailureReport First { get; } = Clearest(
    [
        .. failures
            .OrderBy(failure => failure.Part, StringComparer.Ordinal)
            .ThenBy(failure => failure.IsUnwritten)
            .ThenByDescending(failure => failure.HasLine)
            .ThenByDescending(IsFrequent)
            .ThenBy(failure => failure.IsSearch)
            .ThenByDescending(failure => failure.IsUnwritten ? 0 : failures.Count(other => RuleOf(other) == RuleOf(failure)))
            .ThenBy(failure => failure.At is { } at ? (long)at.TotalSeconds : long.MaxValue),
    ]);

    /// <summary>Returns a line for each of the others, and a single one for all scenarios of a part whose code is not written
    /// yet.</summary>
    public IReadOnlyList<string> Others()
    {
        List<string> lines = [];
        var parts = failures.Where(failure => failure != First).GroupBy(failure => failure.Part);
        foreach (var part in parts.OrderBy(part => part.Key, StringComparer.Ordinal))
        {
            lines.AddRange(part.Where(failure => !failure.IsUnwritten).Select(Line));
            string more = First.Part == part.Key ? "more " : "";
            int unwritten = part.Count(failure => failure.IsUnwritten);
            if (unwritten > 0)
                lines.Add($"  {part.Key}  not written yet: {unwritten} {more}scenario{(unwritten == 1 ? "" : "s")}");
        }

        return lines.Count <= OthersMax + 1
            ? lines
            : [.. lines.Take(OthersMax), $"  and {lines.Count - OthersMax} more, after these"];
    }

    /// <summary>Returns the first failure and the others, with titles.</summary>
    /// <param name="report">A more detailed report of the first failure, if there is one.</param>
    public IEnumerable<string> Lines(FailureReport? report = null)
    {
        var (first, others) = ((report ?? First).Lines(), Others());
        yield return $"Start here: {first[0]}";
        foreach (string line in first.Skip(1))
            yield return line;
        if (others.Count == 0)
            yield break;
        yield return "";
        yield return "Then:";
        foreach (string line in others)
            yield return line;
    }

    private string Line(FailureReport failure)
    {
        string what = MessageOf(failure) == MessageOf(First) ? "the same message as the first"
            : failure.HasLine ? $"{failure.Kind} at {failure.Frame()}: {failure.ReasonText}"
            : $"{failure.Kind}: {failure.ReasonText}";
        string line = $"  {failure.Part}  {failure.Title}: {what}";
        return line.Length <= WidthMax ? line : $"{line[..WidthMax]} ...";
    }

    private static FailureReport Clearest(FailureReport[] ordered)
    {
        var first = ordered[0];
        if (IsBare(first))
            first = Array.Find(ordered, other => !IsBare(other) && !other.IsUnwritten && other.CanShrink) ?? first;
        if (!first.IsUnwritten && !first.HasLine && !IsPlain(first))
            first = Array.Find(ordered, other => IsPlain(other) && RuleOf(other) == RuleOf(first)) ?? first;
        if (!IsAboutOrder(first))
            return first;
        return Array.Find(ordered, other =>
            (other.Part, other.Kind, IsPlain(other)) == (first.Part, first.Kind, IsPlain(first)) && !IsAboutOrder(other)) ?? first;
    }

    private static bool IsBare(FailureReport failure) =>
        !FailureReport.IsRepeatable(failure.Kind) && failure.At is null && !failure.HasLine;

    private static bool IsFrequent(FailureReport failure) => failure.Share >= 0.5;

    private static bool IsPlain(FailureReport failure) => IsFrequent(failure) && !failure.IsSearch;

    private static bool IsAboutOrder(FailureReport failure) => failure.Violation is { Topic: ViolationTopic.Order, Cause: null };

    private static FailureMark RuleOf(FailureReport failure) => FailureMark.Of(failure.Kind, failure.Violation);

    // Many bugs break one rule, and many lines throw one exception. So the words and the line must be equal, too.
    private static (FailureMark Rule, FailureMark Words, string Code) MessageOf(FailureReport failure) =>
        (RuleOf(failure), FailureMark.Of(failure.Kind, new Violation(failure.ReasonText)), failure.Frame());
}
