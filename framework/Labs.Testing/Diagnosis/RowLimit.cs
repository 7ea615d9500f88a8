namespace Labs.Testing;

/// <summary>Shortens the evidence of a failure report that would be too long to read.</summary>
/// <remarks>
/// <para>Only two things may be cut. Everything else stays, so the result can still exceed the limit.</para>
/// <para>1. Facts with <see cref="Relevance.Background"/> are dropped, the least relevant one first.</para>
/// <para>2. If dropping all background would not be enough, the middle of a long list of calls is replaced by one row. All facts in such a
/// middle have that row as their <see cref="Evidence.SummaryRow"/>.</para>
/// </remarks>
internal static class RowLimit
{
    // Counted in printed lines. With the failure's reason, the broken rule and the commands to replay it, a report then has about 40.
    private const int TimelineLinesMax = 30;
    private const int ChainLinksMax = 20;

    // About this many characters fit beside the time and the node in a terminal with 80 columns.
    private const int LineLength = 54;

    /// <summary>Chooses the facts of a timeline. The choice depends only on the facts, so all outputs show the same rows.</summary>
    /// <param name="facts">The facts, the most relevant one first.</param>
    public static List<Evidence> ForTimeline(IEnumerable<Evidence> facts) =>
        Choose([.. facts], chosen => chosen.Count <= TimelineLinesMax && EstimatePrintedLines(chosen) <= TimelineLinesMax);

    /// <summary>Chooses the links to show of a <see cref="WaitChain"/>, which explains a timeout. Each link takes one line.</summary>
    public static List<Evidence> ForChain(IEnumerable<Evidence> clues) => Choose([.. clues], chosen => chosen.Count <= ChainLinksMax);

    private static List<Evidence> Choose(IReadOnlyList<Evidence> facts, Predicate<List<Evidence>> fits)
    {
        List<Evidence> kept = [.. facts];
        // Collapse the longest middle first.
        var middles = facts.Select(fact => fact.SummaryRow).OfType<Evidence>().CountBy(summary => summary);
        foreach (var (summary, _) in middles.OrderByDescending(middle => middle.Value))
        {
            if (!fits(kept.FindAll(fact => !IsBackground(fact))))
                kept = [.. kept.Select(fact => fact.SummaryRow == summary ? summary : fact).Distinct()];
        }

        // Drop background from the end. The first fact always stays, so that no timeline is empty.
        while (kept.FindLastIndex(IsBackground) is > 0 and int last && !fits(kept))
            kept.RemoveAt(last);
        return kept;
    }

    // Counts each text after wrapping, and one more line for each distinct source location.
    private static int EstimatePrintedLines(List<Evidence> facts)
    {
        var texts = facts.SelectMany(fact => fact.DetailLines.Append(fact.Text + fact.TextSuffix));
        int linesOfCode = facts.SelectMany(fact => fact.Sources).Distinct().Count();
        return texts.Sum(text => 1 + (text.Length / LineLength)) + linesOfCode;
    }

    private static bool IsBackground(Evidence fact) => fact.Relevance == Relevance.Background;
}
