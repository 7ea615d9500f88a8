namespace Labs.Checking.Search;

/// <summary>Checks whether the operations on one key, or on one group of connected keys, are linearizable, and if not, finds the first
/// operation that no order can explain.</summary>
/// <remarks>One search decides the verdict. But its shortcuts abandon an order as soon as it is sure to fail later, so the place where a
/// failed search got stuck may come before the real violation. Further searches, over prefixes of the history, locate the violation for the
/// report. They have their own budget, and running out of it never changes the verdict.</remarks>
internal sealed class KeyGroupChecker(ISearchModel model, IReadOnlyList<Operation> operations, SearchLimit limit)
{
    // Locating the violation can take longer than the check itself. It may visit a multiple of the check's configurations, but is always
    // allowed at least this many.
    private const long StatesForExplanationMin = 200_000;

    private readonly string _key = operations[0].Key;

    // The total over all searches so far. The limits and this counter call a search's configurations "states".
    private long _visitedStates;

    public KeyFinding Run()
    {
        var problem = new SearchInput(model, operations, limit);
        try
        {
            var outcome = Search(problem, limit.StatesMax);
            var contradiction = outcome.IsFound ? null : Explain(problem, outcome);
            return new KeyFinding(_key, contradiction, _visitedStates, null);
        }
        catch (SearchLimitException error)
        {
            return new KeyFinding(_key, null, _visitedStates, error.Limit);
        }
        finally
        {
            limit.Release(problem.Automaton.ReservedBytes);
        }
    }

    private Outcome Search(SearchInput problem, long statesMax)
    {
        using var search = new LinearizationSearch(problem, limit, statesMax);
        try
        {
            return new Outcome(search.Run(), search.FurthestFrontier, search.Order);
        }
        finally
        {
            _visitedStates += search.VisitedCount;
        }
    }

    /// <summary>Finds the shortest illegal prefix of an illegal history, and blames the operation whose return ends that prefix.</summary>
    /// <remarks>The prefix of length n is the history up to its n-th return. Every prefix of a legal prefix is legal, so there is a single
    /// boundary. It lies above <c>longest.Reached</c>, which is known to be legal, and at or below <c>shortestIllegal</c>.</remarks>
    private Contradiction Explain(SearchInput problem, Outcome longest)
    {
        int shortestIllegal = problem.IndexesByReturn.Length;
        bool isFirst = true;
        long statesMax = _visitedStates + Math.Max(StatesForExplanationMin, 4 * _visitedStates);
        try
        {
            // The boundary is usually right after the longest order so far, so this is a galloping search from there: the stride doubles
            // after each legal prefix, and goes back to 1 after an illegal one.
            for (int stride = 1; longest.Reached + 1 < shortestIllegal;)
            {
                int prefixLength = Math.Min(longest.Reached + stride, shortestIllegal - 1);
                var outcome = Search(problem.Prefix(prefixLength), statesMax - _visitedStates);
                if (!outcome.IsFound) shortestIllegal = prefixLength;
                stride = outcome.IsFound ? 2 * stride : 1;
                if (outcome.Reached > longest.Reached) longest = outcome;
            }
        }
        catch (SearchLimitException)
        {
            // The history is still illegal. Report the best order so far, and admit that another order might get further.
            isFirst = false;
        }

        return model.Explain(longest.Order, problem.Operations[problem.IndexesByReturn[longest.Reached]], isFirst);
    }

    // The result of one search. Order is the longest legal order that it found, and Reached is the length of the prefix that this order
    // covers.
    private sealed record Outcome(bool IsFound, int Reached, Operation[] Order);
}

/// <summary>The result for one key. Its history is linearizable if both <c>Contradiction</c> and <c>ExceededLimit</c> are null.</summary>
/// <param name="Contradiction">The evidence, if the history is illegal.</param>
/// <param name="States">The number of configurations that the searches visited.</param>
/// <param name="ExceededLimit">The limit that ended the check without a verdict: "states", "time" or "memory"; null if none did.</param>
internal sealed record KeyFinding(string Key, Contradiction? Contradiction, long States, string? ExceededLimit);
