using Labs.Checking.Replicas;
using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>The specification against which a service's history is checked: which operations exist, and which results are legal.</summary>
/// <remarks>A history records the clients' calls and their results. A <see cref="SequentialModel"/> (built in) or a
/// <see cref="Model{TState}"/> (written by a lab's author) demands linearizability: each operation must seem to take effect at one instant
/// between its call and its return. <see cref="Sessions"/> demands less, and has a checker of its own.</remarks>
public abstract class ServiceModel
{
    private protected ServiceModel()
    {
    }

    /// <summary>The model of a replicated store that may return stale values, but keeps the four session guarantees, such as read your
    /// writes. See <see cref="SessionChecker"/>.</summary>
    public static ServiceModel Sessions { get; } = new SessionModel();

    /// <summary>The model's name in messages and history files.</summary>
    public abstract string Name { get; }

    /// <summary>The kinds of operations that the model accepts.</summary>
    public abstract IReadOnlyList<OperationKind> Kinds { get; }

    /// <summary>The adapter through which the linearizability search uses this model; null if the model doesn't demand
    /// linearizability.</summary>
    internal virtual ISearchModel? SearchModel => null;

    /// <summary>Says why an operation is malformed for this model, or returns null if it is well-formed.</summary>
    /// <remarks>This looks at the operation alone, and finds, for example, a put without a value. It doesn't judge whether the result was
    /// right.</remarks>
    public string? Objection(Operation operation) => Kinds.Contains(operation.Kind)
        ? DescribeMisuse(operation)
        : $"{Name} has no operation {OperationText.Name(operation.Kind)}, only {string.Join(", ", Kinds.Select(OperationText.Name))}";

    /// <summary>The model's own part of <see cref="Objection"/>, called only for an operation of an accepted kind.</summary>
    private protected abstract string? DescribeMisuse(Operation operation);
}
