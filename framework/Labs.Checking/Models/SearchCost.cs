using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>Estimates how expensive a history is to check for linearizability, so that a trial can stop adding operations before the
/// checker would run into its limit.</summary>
/// <remarks>
/// <para>The checker searches for an order of the operations that the model allows. It stops at the first such order, which says little
/// about the worst case. So this class appends an operation that is never legal, which forces the search to try all orders. The search
/// tries that operation in each <i>final state</i>, a state in which an order can end, which lets this class measure those states.</para>
/// <para>There are two costs. <i>Configurations</i> are the nodes that the search visits, each a set of completed operations with the
/// resulting state. <i>Letters</i> are characters: the search compares states by writing them as text and hashing that text.</para>
/// </remarks>
internal static class SearchCost
{
    // Two limits apply: the search counts configurations, and the model's automaton counts states, where a large state counts as several.
    // The automaton's limit is this many times higher, to leave room for large states.
    private const int LargeStateAllowance = 10;

    // Only the characters of a state beyond this size count toward LettersAhead.
    private const int LettersOfSmallState = 200;

    /// <summary>Measures the costs by trying all orders within each group of operations; different groups share no key.</summary>
    /// <param name="statesMax">The most configurations to visit for one group.</param>
    /// <returns>Null if a search reaches a limit. Otherwise, <c>Configurations</c> is the highest count of any group. <c>LettersAhead</c>
    /// predicts the letters still to be hashed if the trial ends by emptying the service, such as by popping every item of a queue. It is
    /// summed over the final states of all groups.</returns>
    public static (long Configurations, long LettersAhead)? Estimate(
        CustomSearchModel model, IReadOnlyList<Operation> operations, long statesMax)
    {
        long configurations = 0;
        long lettersAhead = 0;
        var hasher = model.CreateStateHasher();
        foreach (var group in model.Split(new History(operations)))
        {
            var impossible = ImpossibleLastOperation(
                group, finalState => lettersAhead += LettersToEmpty(finalState, group.Count, hasher));
            var limit = new SearchLimit(new CheckLimit { StatesMax = statesMax * LargeStateAllowance });
            using var search = new LinearizationSearch(new SearchInput(model, [.. group, impossible], limit), limit, statesMax);
            try
            {
                // The result is always "no legal order". Only the work matters: VisitedCount, and the calls of the callback above.
                search.Run();
            }
            catch (SearchLimitException)
            {
                return null;
            }

            configurations = Math.Max(configurations, search.VisitedCount);
        }

        return (configurations, lettersAhead);
    }

    // Creates an operation that is called after all others and is never legal. The automaton tells operations apart by name, input and
    // result, so the empty name keeps this copy distinct from group[0].
    private static Operation ImpossibleLastOperation(IReadOnlyList<Operation> group, Action<object?> onFinalState)
    {
        long end = group.Max(operation => operation.Return ?? operation.Call) + 1;
        return group[0] with { Call = end, Return = end, Name = "", ModelCall = group[0].ModelCall! with { Outcomes = NoOutcomes } };

        // Replaces the model's function, which lists the possible results and next states. An empty list makes the operation illegal.
        IEnumerable<(string, object?)> NoOutcomes(object? state)
        {
            onFinalState(state);
            return [];
        }
    }

    // Assumes that emptying the state takes as many operations as building it did, and that it has half its size on average meanwhile.
    private static long LettersToEmpty(object? state, int operationCount, StateHasher hasher)
    {
        // Hashing adds the length of the state's text to CharactersHashed. The hash itself is not needed.
        long before = hasher.CharactersHashed;
        hasher.HashState(state);
        long letters = hasher.CharactersHashed - before;
        return Math.Max(0, letters - LettersOfSmallState) * operationCount / 2;
    }
}
