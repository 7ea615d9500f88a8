using Labs.Checking.Search;

namespace Labs.Checking.Models;

/// <summary>Prepares the operations of a <see cref="Model{TState}"/> for the search, and explains where no order goes on.</summary>
internal sealed class CustomSearchModel(object? initial, Type stateType) : ISearchModel
{
    private const int ShownMax = 3;

    public object? Initial => initial;

    public ContentEquality Equality { get; } = new();

    /// <summary>Creates the hash function of the states, for one thread.</summary>
    public Fingerprints NewFingerprints() => new(Equality, stateType);

    /// <summary>Splits a history into groups of operations that no key connects.</summary>
    /// <remarks>For example, a transfer from "a" to "b" puts all operations on these two keys into one group. An operation without keys may
    /// touch everything.</remarks>
    public IReadOnlyList<IReadOnlyList<Operation>> Split(History history)
    {
        var all = history.Operations;
        if (all.Any(operation => operation.Meaning!.Keys.Length == 0)) return [all];
        var connected = new ConnectedKeys();
        foreach (string[] keys in all.Select(operation => operation.Meaning!.Keys))
        {
            foreach (string key in keys.Skip(1)) connected.Join(keys[0], key);
        }

        return [.. all.GroupBy(operation => connected.RootOf(operation.Key)).OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => group.ToArray())];
    }

    public Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit) => new ModelAutomaton(this, operations, limit);

    public Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst)
    {
        var automaton = new ModelAutomaton(this, order, new SearchLimit(CheckLimit.None));
        int last = automaton.ClassOf.Aggregate(automaton.Initial, automaton.Step);

        // An operation may have several outcomes, so the same order can end in several of the model's states.
        var states = automaton.StatesOf(last).ToList();
        var results = states.SelectMany(blocked.Meaning!.Outcomes).Select(outcome => outcome.Result).ToList();
        string then = results.Count == 0 ? "the call must wait" : $"the result must be {AnyOf(results, blocked.Value)}";
        var texts = states.Select(state => Equality.TextOf(state, stateType));
        return new Contradiction(blocked.Key, order, $"is {AnyOf(texts, beside: null)}, so {then}", blocked, isFirst)
        {
            RightValue = TextContrast.Closest(blocked.Value, results.Distinct().Take(ShownMax)),
        };
    }

    // Returns a text such as "1 or 2 or 3 or the like". Long values keep the part in which they differ from the text beside them.
    private static string AnyOf(IEnumerable<string> values, string? beside)
    {
        string[] texts = [.. values.Distinct()];
        var shown = texts.Take(ShownMax).Select(text => Shortening.Beside(text, beside));
        return string.Join(" or ", shown) + (texts.Length > ShownMax ? " or the like" : "");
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
