namespace Labs.Checking.Search;

/// <summary>A model, as the search for a legal order needs it.</summary>
internal interface IOrders
{
    /// <summary>Splits a history into groups of operations that can be checked separately.</summary>
    IReadOnlyList<IReadOnlyList<Operation>> Split(History history);

    /// <summary>Compiles the model for one group, without the reads that never returned.</summary>
    Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit);

    /// <summary>Describes the state after a legal order, in which an operation can't follow.</summary>
    Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst);
}

/// <summary>The orders of a built-in model, in which each operation concerns one key.</summary>
internal sealed class KeyOrders(SequentialModel model) : IOrders
{
    public IReadOnlyList<IReadOnlyList<Operation>> Split(History history) => history.ByKey();

    public Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit) => model.Compile(operations);

    public Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst)
    {
        var state = order.Aggregate(model.Initial, (state, operation) => model.Apply(state, operation)!.Value);
        string described = model.Describe(state, OperationText.Observed(blocked));
        return new Contradiction(blocked.Key, order, described, blocked, isFirst) { RightValue = state.Value };
    }
}
