using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>Adapts a <see cref="Model{TState}"/>, which a lab's author has defined, to the linearizability search.</summary>
/// <remarks>
/// <para>The search looks for a <i>legal order</i>: a sequence of the recorded operations in which the model allows every result. It knows
/// only numbered states, while such a model has arbitrary objects as states and a function for each operation.</para>
/// <para>Every operation must have an <see cref="Operation.ModelCall"/>. Its <c>Keys</c> name the parts of the state that the operation
/// touches. Its <c>Outcomes</c> function lists, for a given state, each possible result (as text) with the next state.</para>
/// </remarks>
internal sealed class CustomSearchModel(object? initial, Type stateType) : ISearchModel
{
    private const int AlternativesShownMax = 3;

    public object? Initial => initial;

    /// <summary>Decides when two states or results are equal, by converting them to text.</summary>
    public ContentEquality Equality { get; } = new();

    /// <summary>Creates a hasher for the model's states. It is not thread-safe, so each thread needs its own.</summary>
    public StateHasher CreateStateHasher() => new(Equality, stateType);

    /// <summary>Splits a history into groups of operations that share no key, and so can be checked separately.</summary>
    /// <remarks>For example, a transfer from "a" to "b" puts all operations on these two keys into one group. An operation that declares no
    /// keys may touch the whole state, so the history then stays in one piece.</remarks>
    public IReadOnlyList<IReadOnlyList<Operation>> Split(History history)
    {
        var all = history.Operations;
        if (all.Any(operation => operation.ModelCall!.Keys.Length == 0)) return [all];
        var connected = new ConnectedKeys();
        foreach (string[] keys in all.Select(operation => operation.ModelCall!.Keys))
        {
            foreach (string key in keys.Skip(1)) connected.Join(keys[0], key);
        }

        // Operation.Key is the first of the operation's keys, which all have the same root by now.
        return [.. all.GroupBy(operation => connected.RootOf(operation.Key)).OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => group.ToArray())];
    }

    /// <summary>Builds the automaton for one group, which numbers the model's states as the search reaches them.</summary>
    public Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit) => new ModelAutomaton(this, operations, limit);

    /// <summary>Replays a legal order, and describes the resulting state and the results that it allows for the blocked
    /// operation.</summary>
    /// <remarks>The text completes a sentence that begins with "the state", as in "is [1, 2], so the result must be 1".</remarks>
    /// <param name="order">The longest legal order that the search found.</param>
    /// <param name="blocked">The operation that can't follow that order. Its <c>Value</c> is the result that the client got.</param>
    /// <param name="isFirst">Whether it is certain that no other order gets further; false if a limit ended the search for one.</param>
    public Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst)
    {
        var automaton = new ModelAutomaton(this, order, new SearchLimit(CheckLimit.None));
        // ClassOf holds the automaton's input symbol for each operation of the order, so this runs the automaton over the whole order.
        int finalState = automaton.ClassOf.Aggregate(automaton.Initial, automaton.Step);

        // An operation may have several outcomes, so the same order can end in several of the model's states.
        var states = automaton.StatesOf(finalState).ToList();
        var results = states.SelectMany(blocked.ModelCall!.Outcomes).Select(outcome => outcome.Result).ToList();
        // No outcome means that the operation blocks in this state.
        string expectation = results.Count == 0 ? "the call must wait" : $"the result must be {AnyOf(results, blocked.Value)}";
        var texts = states.Select(state => Equality.TextOf(state, stateType));
        return new Contradiction(blocked.Key, order, $"is {AnyOf(texts, beside: null)}, so {expectation}", blocked, isFirst)
        {
            // The most similar of the results shown. If the message shortens the wrong result, it keeps the part that differs.
            RightValue = TextContrast.Closest(blocked.Value, results.Distinct().Take(AlternativesShownMax)),
        };
    }

    // Joins alternatives, as in "1 or 2 or 3 or the like". Long values are shortened, but keep the part where they differ from "beside",
    // the value with which the message contrasts them (null if there is none).
    private static string AnyOf(IEnumerable<string> values, string? beside)
    {
        string[] texts = [.. values.Distinct()];
        var shown = texts.Take(AlternativesShownMax).Select(text => Shortening.KeepingDifference(text, beside));
        return string.Join(" or ", shown) + (texts.Length > AlternativesShownMax ? " or the like" : "");
    }

    /// <summary>A union-find structure: keys that were joined, directly or through others, have the same root.</summary>
    private sealed class ConnectedKeys
    {
        private readonly Dictionary<string, string> _parents = new(StringComparer.Ordinal);

        public void Join(string first, string other)
        {
            var (root, otherRoot) = (RootOf(first), RootOf(other));
            if (otherRoot != root) _parents[otherRoot] = root;
        }

        public string RootOf(string key)
        {
            string root = key;
            while (_parents.TryGetValue(root, out string? parent)) root = parent;
            if (root != key) _parents[key] = root;
            return root;
        }
    }
}
