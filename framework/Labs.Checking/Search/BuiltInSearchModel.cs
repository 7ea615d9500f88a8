namespace Labs.Checking.Search;

/// <summary>A built-in model, as the search needs it. Each of its operations concerns one key.</summary>
internal sealed class BuiltInSearchModel(SequentialModel model) : ISearchModel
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
