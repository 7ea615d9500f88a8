namespace Labs.Checking.Search;

/// <summary>A model, as the search for a legal order needs it.</summary>
internal interface ISearchModel
{
    /// <summary>Splits a history into groups of operations that can be checked separately.</summary>
    IReadOnlyList<IReadOnlyList<Operation>> Split(History history);

    /// <summary>Compiles the model for one group, without the reads that never returned.</summary>
    Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit);

    /// <summary>Describes the state after a legal order, in which an operation can't follow.</summary>
    Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst);
}
