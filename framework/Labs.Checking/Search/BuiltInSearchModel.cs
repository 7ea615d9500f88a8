namespace Labs.Checking.Search;

/// <summary>Adapts a built-in model, such as the key-value store or the register, to the linearizability search.</summary>
/// <remarks>Each operation of these models touches a single key, so every key is checked separately. A model is implemented twice: its
/// <see cref="Automaton"/> decides the verdict, and <see cref="SequentialModel.Apply"/> recovers the actual values for the explanation. The
/// two must agree, or <see cref="Explain"/> can throw.</remarks>
internal sealed class BuiltInSearchModel(SequentialModel model) : ISearchModel
{
    public IReadOnlyList<IReadOnlyList<Operation>> Split(History history) => history.ByKey();

    public Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit) => model.Compile(operations);

    /// <summary>Replays the longest legal order, to report the key's value at the point where the search got stuck.</summary>
    public Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst)
    {
        // The automaton has accepted this order, so Apply never returns null, which would mean an illegal step.
        var state = order.Aggregate(model.Initial, (state, operation) => model.Apply(state, operation)!.Value);
        // Describe shortens a long value. Given the value that the blocked operation saw, it keeps their first difference visible.
        string described = model.Describe(state, beside: OperationText.ObservedValue(blocked));
        return new Contradiction(blocked.Key, order, described, blocked, isFirst) { RightValue = state.Value };
    }
}
