using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>Prepares the operations of a <see cref="Model{TState}"/> for the search, and explains where no order goes on.</summary>
/// <param name="initial">The state before the first operation.</param>
/// <param name="stateType">The declared type of the states.</param>
internal sealed class ModelOrders(object? initial, Type stateType) : IOrders
{
    private const int ShownMax = 3;

    // While orders are counted, states may be this many times as large as usual.
    private const int LargeStates = 10;
    private const int LettersOfSmallState = 200;

    /// <summary>The state before the first operation.</summary>
    public object? Initial => initial;

    /// <summary>The way in which states and results are compared.</summary>
    public ContentEquality Equality { get; } = new();

    /// <summary>Creates the hash function of the states, for one thread.</summary>
    public Fingerprints NewFingerprints() => new(Equality, stateType);

    /// <summary>Splits a history into groups of operations that no key connects.</summary>
    public IReadOnlyList<IReadOnlyList<Operation>> Split(History history)
    {
        var all = history.Operations;
        if (all.Any(operation => operation.Meaning!.Keys.Length == 0)) return [all];
        var parents = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string[] keys in all.Select(operation => operation.Meaning!.Keys))
        {
            foreach (string key in keys.Skip(1).Where(key => Root(key) != Root(keys[0]))) parents[Root(key)] = Root(keys[0]);
        }

        return [.. all.GroupBy(operation => Root(operation.Key)).OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => group.ToArray())];

        string Root(string key)
        {
            string root = key;
            while (parents.TryGetValue(root, out string? parent)) root = parent;
            if (root != key) parents[key] = root;
            return root;
        }
    }

    /// <inheritdoc/>
    public Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit) => new ModelAutomaton(this, operations, limit);

    /// <inheritdoc/>
    public Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst)
    {
        var automaton = new ModelAutomaton(this, order, new SearchLimit(CheckLimit.None));
        var states = automaton.StatesOf(automaton.ClassOf.Aggregate(automaton.Initial, automaton.Step)).ToList();
        var results = states.SelectMany(blocked.Meaning!.Outcomes).Select(outcome => outcome.Result).ToList();
        string then = results.Count == 0 ? "the call must wait" : $"the result must be {AnyOf(results, blocked.Value)}";
        var texts = states.Select(state => Equality.TextOf(state, stateType));
        return new Contradiction(blocked.Key, order, $"is {AnyOf(texts, beside: null)}, so {then}", blocked, isFirst)
        {
            RightValue = TextContrast.Closest(blocked.Value, results.Distinct().Take(ShownMax)),
        };
    }

    /// <summary>Counts the configurations that a search visits if it has to try all orders of these operations.</summary>
    /// <returns>The number, and the letters that the search would read while each large last state is emptied, as a queue is. Null if
    /// there are more configurations than <paramref name="statesMax"/>.</returns>
    public (long Configurations, long LettersAhead)? CountOrders(IReadOnlyList<Operation> operations, long statesMax)
    {
        long count = 0, letters = 0;
        var fingerprints = NewFingerprints();
        foreach (var group in Split(new History(operations)))
        {
            long end = group.Max(operation => operation.Return ?? operation.Call) + 1;
            var impossible = group[0] with { Call = end, Return = end, Name = "", Meaning = group[0].Meaning! with { Outcomes = Weigh } };
            var limit = new SearchLimit(new CheckLimit { StatesMax = statesMax * LargeStates });
            using var search = new LinearizationSearch(new Problem(this, [.. group, impossible], limit), limit, statesMax);
            try
            {
                search.Run();
            }
            catch (SearchLimitException)
            {
                return null;
            }

            count = Math.Max(count, search.States);

            IEnumerable<(string, object?)> Weigh(object? last)
            {
                long before = fingerprints.Letters;
                fingerprints.Of(last);
                letters += Math.Max(0, fingerprints.Letters - before - LettersOfSmallState) * group.Count / 2;
                return [];
            }
        }

        return (count, letters);
    }

    private static string AnyOf(IEnumerable<string> values, string? beside)
    {
        string[] texts = [.. values.Distinct()];
        var shown = texts.Take(ShownMax).Select(text => ContentText.Short(text, beside));
        return string.Join(" or ", shown) + (texts.Length > ShownMax ? " or the like" : "");
    }
}
