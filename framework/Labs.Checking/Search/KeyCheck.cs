namespace Labs.Checking.Search;

/// <summary>Checks one key's history, and looks for the first operation that makes it illegal.</summary>
internal sealed class KeyCheck(ISearchModel model, IReadOnlyList<Operation> operations, SearchLimit limit)
{
    // Finding the first illegal operation can take longer than the check itself. This limits the additional configurations.
    private const long StatesForEvidence = 200_000;

    private readonly string _key = operations[0].Key;
    private long _states;

    public KeyFinding Run()
    {
        var problem = new Problem(model, operations, limit);
        try
        {
            var outcome = Search(problem, limit.StatesMax);
            var contradiction = outcome.IsFound ? null : Explain(problem, outcome);
            return new KeyFinding(_key, contradiction, _states, null);
        }
        catch (SearchLimitException error)
        {
            return new KeyFinding(_key, null, _states, error.Limit);
        }
        finally
        {
            limit.Release(problem.Automaton.Reserved);
        }
    }

    private Outcome Search(Problem problem, long statesMax)
    {
        using var search = new LinearizationSearch(problem, limit, statesMax);
        try
        {
            return new Outcome(search.Run(), search.Reached, search.Order);
        }
        finally
        {
            _states += search.States;
        }
    }

    /// <summary>Looks for the shortest beginning of the history that is illegal.</summary>
    /// <remarks>All shorter ones are legal, and all longer ones are illegal.</remarks>
    private Contradiction Explain(Problem problem, Outcome longest)
    {
        int illegal = problem.ByReturn.Length;
        bool isFirst = true;
        long statesMax = _states + Math.Max(StatesForEvidence, 4 * _states);
        try
        {
            // The beginning that an order has reached is legal. Usually, no other order reaches more, so the first steps are small.
            for (int step = 1; longest.Reached + 1 < illegal;)
            {
                int tried = Math.Min(longest.Reached + step, illegal - 1);
                var outcome = Search(problem.Prefix(tried), statesMax - _states);
                if (!outcome.IsFound) illegal = tried;
                step = outcome.IsFound ? 2 * step : 1;
                if (outcome.Reached > longest.Reached) longest = outcome;
            }
        }
        catch (SearchLimitException)
        {
            isFirst = false;
        }

        return model.Explain(longest.Order, problem.Operations[problem.ByReturn[longest.Reached]], isFirst);
    }

    private sealed record Outcome(bool IsFound, int Reached, Operation[] Order);
}

/// <summary>The result for one key.</summary>
/// <param name="Contradiction">The evidence, if the history is illegal.</param>
/// <param name="OutOf">The limit that ended the check; null if none did.</param>
internal sealed record KeyFinding(string Key, Contradiction? Contradiction, long States, string? OutOf);
