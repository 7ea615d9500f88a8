namespace Labs.Testing;

/// <summary>Decides what a long report leaves out: its background, and then the middle of its lists of calls. All else stays.</summary>
internal static class RowLimit
{
    /// <summary>The rows of a terminal with 80 columns beyond which a report is long.</summary>
    public const int Rows = 40;

    /// <summary>Returns the facts to show.</summary>
    /// <param name="facts">The facts, the most relevant one first.</param>
    /// <param name="fits">Whether there is room for some facts.</param>
    public static List<Evidence> Choose(IReadOnlyList<Evidence> facts, Predicate<List<Evidence>> fits)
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

    /// <summary>Returns the facts for a list that scrolls, as in the picture.</summary>
    public static List<Evidence> ForList(IEnumerable<Evidence> facts) => Choose([.. facts], chosen => chosen.Count <= Rows / 2);

    private static bool IsBackground(Evidence fact) => fact.Relevance == Relevance.Background;
}
