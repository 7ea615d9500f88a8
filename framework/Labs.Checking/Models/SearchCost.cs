using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>Estimates what the check of a history would cost, so that a trial can stop before its history becomes undecidable.</summary>
/// <remarks>A search ends at the first legal order. So each group gets a last operation that is never legal, and the search must try all
/// orders. It tries that operation in each state in which an order ends, so the operation's function can measure these states.</remarks>
internal static class SearchCost
{
    // Large states use up a search's limit sooner. Here, states may be this many times as large as usual.
    private const int LargeStates = 10;
    private const int LettersOfSmallState = 200;

    /// <summary>Tries all orders of the operations.</summary>
    /// <returns>The configurations of the group that has most, and the letters of states that a search would read if the history went on
    /// to empty each large last state, as it does with a queue. Null if the search reaches a limit.</returns>
    /// <param name="statesMax">The largest number of configurations in a group.</param>
    public static (long Configurations, long LettersAhead)? Estimate(
        CustomSearchModel model, IReadOnlyList<Operation> operations, long statesMax)
    {
        long configurations = 0;
        long lettersAhead = 0;
        var fingerprints = model.NewFingerprints();
        foreach (var group in model.Split(new History(operations)))
        {
            var impossible = ImpossibleAfter(group, lastState => lettersAhead += LettersToEmpty(lastState, group.Count, fingerprints));
            var limit = new SearchLimit(new CheckLimit { StatesMax = statesMax * LargeStates });
            using var search = new LinearizationSearch(new Problem(model, [.. group, impossible], limit), limit, statesMax);
            try
            {
                search.Run();
            }
            catch (SearchLimitException)
            {
                return null;
            }

            configurations = Math.Max(configurations, search.States);
        }

        return (configurations, lettersAhead);
    }

    private static Operation ImpossibleAfter(IReadOnlyList<Operation> group, Action<object?> onTriedIn)
    {
        long end = group.Max(operation => operation.Return ?? operation.Call) + 1;
        return group[0] with { Call = end, Return = end, Name = "", Meaning = group[0].Meaning! with { Outcomes = NoOutcomes } };

        IEnumerable<(string, object?)> NoOutcomes(object? state)
        {
            onTriedIn(state);
            return [];
        }
    }

    // Assumes as many operations again as built the state, during which it has half its size on average.
    private static long LettersToEmpty(object? state, int operations, Fingerprints fingerprints)
    {
        long before = fingerprints.Letters;
        fingerprints.Of(state);
        long letters = fingerprints.Letters - before;
        return Math.Max(0, letters - LettersOfSmallState) * operations / 2;
    }
}
