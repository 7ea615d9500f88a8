using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>Estimates how expensive a history is to check for linearizability, so that a trial can stop adding operations before the
/// checker would run into its limit.</summary>
/// <remarks>
/// <para>A normal search stops at the first legal order of the operations, which says little about the worst case. So this class appends an
/// operation that is never legal, which forces the search to try all orders. The search tries that operation in every state in which an
/// order can end, so the operation's function also serves to measure these final states.</para>
/// <para>There are two costs. <i>Configurations</i> are the nodes that the search visits, each a set of completed operations with the
/// resulting state. <i>Letters</i> are the characters of the states' texts, which the search must hash to compare states.</para>
/// </remarks>
internal static class SearchCost
{
    // The automaton charges large states as several states. Its limit is this many times the limit on configurations, to leave room for
    // large states.
    private const int LargeStateAllowance = 10;

    // Only the characters of a state beyond this size count toward LettersAhead.
    private const int LettersOfSmallState = 200;

    /// <summary>Measures the costs by trying all orders within each independent group of operations.</summary>
    /// <param name="statesMax">The most configurations to visit for one group.</param>
    /// <returns>Null if a search reaches a limit. Otherwise, <c>Configurations</c> is the highest count of any group. <c>LettersAhead</c>
    /// predicts the characters to be hashed if the trial goes on to empty the service, as it does with a queue. It is summed over the final
    /// states of all groups.</returns>
    public static (long Configurations, long LettersAhead)? Estimate(
        CustomSearchModel model, IReadOnlyList<Operation> operations, long statesMax)
    {
        long configurations = 0;
        long lettersAhead = 0;
        var fingerprints = model.CreateStateHasher();
        foreach (var group in model.Split(new History(operations)))
        {
            var impossible = ImpossibleLastOperation(
                group, finalState => lettersAhead += LettersToEmpty(finalState, group.Count, fingerprints));
            var limit = new SearchLimit(new CheckLimit { StatesMax = statesMax * LargeStateAllowance });
            using var search = new LinearizationSearch(new SearchInput(model, [.. group, impossible], limit), limit, statesMax);
            try
            {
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

    // Creates an operation that is called after all others and has no legal outcome. The automaton tells operations apart by name, input
    // and result, so the empty name keeps it from being confused with the operation that it is copied from.
    private static Operation ImpossibleLastOperation(IReadOnlyList<Operation> group, Action<object?> onFinalState)
    {
        long end = group.Max(operation => operation.Return ?? operation.Call) + 1;
        return group[0] with { Call = end, Return = end, Name = "", ModelCall = group[0].ModelCall! with { Outcomes = NoOutcomes } };

        IEnumerable<(string, object?)> NoOutcomes(object? state)
        {
            onFinalState(state);
            return [];
        }
    }

    // Assumes that emptying the state takes as many operations as building it did, and that it has half its size on average meanwhile.
    private static long LettersToEmpty(object? state, int operationCount, StateHasher fingerprints)
    {
        long before = fingerprints.CharactersHashed;
        fingerprints.HashState(state);
        long letters = fingerprints.CharactersHashed - before;
        return Math.Max(0, letters - LettersOfSmallState) * operationCount / 2;
    }
}
