namespace Labs.Checking.Search;

/// <summary>Checks whether a group of operations is linearizable, and if not, finds the first one that no order can explain.</summary>
/// <remarks>
/// <para>A group holds the operations on one key, or on several keys that are connected because some operations touch more than one.</para>
/// <para>One search for a legal order decides the verdict. But that search abandons an order as soon as it is sure to fail later, so it may
/// get stuck before the real violation. Further searches, over prefixes of the history, locate the violation for the report. They have
/// their own budget, and running out of it never changes the verdict.</para>
/// <para>The work is counted in visited <i>configurations</i>, which the code calls "states". A configuration is a set of operations that
/// have taken effect, together with the model's state after them.</para>
/// </remarks>
internal sealed class KeyGroupChecker(ISearchModel model, IReadOnlyList<Operation> operations, SearchLimit limit)
{
    // Locating the violation can take longer than the check itself. It may visit a multiple of the check's configurations, but is always
    // allowed at least this many.
    private const long ExplanationStatesMin = 200_000;

    // The name under which the group is reported.
    private readonly string _key = operations[0].Key;

    // The total over all searches so far.
    private long _visitedStates;

    public KeyFinding Run()
    {
        // This compiles the model into an automaton, which all the searches share.
        var input = new SearchInput(model, operations, limit);
        try
        {
            var outcome = Search(input, limit.StatesMax);
            var contradiction = outcome.IsFound ? null : Explain(input, outcome);
            return new KeyFinding(_key, contradiction, _visitedStates, ExceededLimit: null);
        }
        catch (SearchLimitException error)
        {
            return new KeyFinding(_key, Contradiction: null, _visitedStates, error.Limit);
        }
        finally
        {
            // An automaton may reserve memory for the states that it creates during the searches. Other groups share that budget.
            limit.Release(input.Automaton.ReservedBytes);
        }
    }

    private Outcome Search(SearchInput input, long statesMax)
    {
        using var search = new LinearizationSearch(input, limit, statesMax);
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
    /// <remarks>The prefix of length n is the history up to its n-th return. An operation that is still running at that time may or may not
    /// have taken effect. If a prefix is legal, so are all shorter ones. The loop narrows the gap between <c>longest.Reached</c>, a length
    /// that is known to be legal, and <c>shortestIllegal</c>.</remarks>
    private Contradiction Explain(SearchInput input, Outcome longest)
    {
        int shortestIllegal = input.IndexesByReturn.Length;
        bool isProvedFirst = true;
        long statesMax = _visitedStates + Math.Max(ExplanationStatesMin, 4 * _visitedStates);
        try
        {
            // The boundary is usually right after the longest order so far, so this is a galloping search from there: the stride doubles
            // after each legal prefix, and goes back to 1 after an illegal one.
            for (int stride = 1; longest.Reached + 1 < shortestIllegal;)
            {
                int prefixLength = Math.Min(longest.Reached + stride, shortestIllegal - 1);
                var outcome = Search(input.Prefix(prefixLength), statesMax - _visitedStates);
                if (!outcome.IsFound) shortestIllegal = prefixLength;
                stride = outcome.IsFound ? 2 * stride : 1;
                // A successful search reaches prefixLength, so every iteration narrows the gap from one side or the other.
                if (outcome.Reached > longest.Reached) longest = outcome;
            }
        }
        catch (SearchLimitException)
        {
            // The history is still illegal. Report the best order so far, and admit that another order might get further.
            isProvedFirst = false;
        }

        // IndexesByReturn lists the operations by return time, so this blames the first one that the order doesn't cover.
        return model.Explain(longest.Order, input.Operations[input.IndexesByReturn[longest.Reached]], isProvedFirst);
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
