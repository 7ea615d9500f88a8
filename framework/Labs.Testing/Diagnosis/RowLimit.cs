namespace Labs.Testing;

/// <summary>Decides what a long report leaves out: its background, and then the middle of its lists of calls. All else stays.</summary>
internal static class RowLimit
{
    // A timeline with more rows is long. With its reason, rule and commands, a report then has about 40.
    private const int TimelineRows = 30;
    private const int ChainClues = 20;

    // About as many characters fit beside the time and the node in a terminal with 80 columns.
    private const int RowLength = 54;

    /// <summary>Returns the facts of a timeline. The choice depends on nothing else, so it is the same wherever they are shown.</summary>
    /// <param name="facts">The facts, the most relevant one first.</param>
    public static List<Evidence> ForTimeline(IEnumerable<Evidence> facts) =>
        Choose([.. facts], chosen => chosen.Count <= TimelineRows && RowsOf(chosen) <= TimelineRows);

    /// <summary>Returns the clues of a chain of waits, each of which takes one line.</summary>
    public static List<Evidence> ForChain(IEnumerable<Evidence> clues) => Choose([.. clues], chosen => chosen.Count <= ChainClues);

    private static List<Evidence> Choose(IReadOnlyList<Evidence> facts, Predicate<List<Evidence>> fits)
    {
        List<Evidence> all = [.. facts];
        var middles = facts.Select(fact => fact.CountedIn).OfType<Evidence>().CountBy(count => count);
        foreach (var (count, _) in middles.OrderByDescending(middle => middle.Value))
        {
            if (!fits(all.FindAll(fact => !IsBackground(fact))))
                all = [.. all.Select(fact => fact.CountedIn == count ? count : fact).Distinct()];
        }

        // The first fact stays, so that no timeline is empty.
        while (all.FindLastIndex(IsBackground) is > 0 and int last && !fits(all))
            all.RemoveAt(last);
        return all;
    }

    private static int RowsOf(List<Evidence> facts)
    {
        var texts = facts.SelectMany(fact => fact.Lines.Append(fact.Text + fact.Sequel));
        int linesOfCode = facts.Where(fact => fact.Source is not null).DistinctBy(fact => fact.Source).Count();
        return texts.Sum(text => 1 + (text.Length / RowLength)) + linesOfCode;
    }

    private static bool IsBackground(Evidence fact) => fact.Relevance == Relevance.Background;
}
