namespace Labs.Checking.Search;

/// <summary>What the linearizability checker needs from a model of a service, whether it is built in or defined by a lab's
/// author.</summary>
/// <remarks>The checker splits a history into groups, compiles the model for each group, and searches for an order of the group's
/// operations that the automaton accepts. Only if there is no such order does it ask for an explanation. Groups may be checked in
/// parallel.</remarks>
internal interface ISearchModel
{
    /// <summary>Splits a history into groups of operations that can't affect each other, such as one group for each key.</summary>
    IReadOnlyList<IReadOnlyList<Operation>> Split(History history);

    /// <summary>Builds the automaton for one group.</summary>
    /// <param name="operations">The group, without the reads that never returned. <see cref="Automaton.ClassOf"/> must use the same indexes
    /// as this list.</param>
    /// <param name="limit">The limits to enforce, if the automaton creates states during the search.</param>
    Automaton Compile(IReadOnlyList<Operation> operations, SearchLimit limit);

    /// <summary>Explains a violation by describing the model's state at the point where the search got stuck.</summary>
    /// <param name="order">The longest legal order that the search found.</param>
    /// <param name="blocked">The operation that can't follow that order.</param>
    /// <param name="isFirst">Whether it is certain that no other order gets further; false if a limit ended the search for one.</param>
    Contradiction Explain(IReadOnlyList<Operation> order, Operation blocked, bool isFirst);
}
