using Labs.Checking.Replicas;
using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>The legal behaviour of a service: its operations, and how a history of them is checked.</summary>
public abstract class ServiceModel
{
    private protected ServiceModel()
    {
    }

    /// <summary>Keys on several replicas that may show old values, but keep the four session guarantees: see
    /// <see cref="SessionChecker"/>.</summary>
    public static ServiceModel Sessions { get; } = new SessionModel();

    /// <summary>The model's name.</summary>
    public abstract string Name { get; }

    /// <summary>The operations that it knows.</summary>
    public abstract IReadOnlyList<OperationKind> Kinds { get; }

    /// <summary>The model as the search for a legal order needs it; null if histories need not be linearizable.</summary>
    internal virtual ISearchModel? Orders => null;

    /// <summary>Returns the problem of an operation that no history can contain; null if there is none.</summary>
    public string? Objection(Operation operation) => Kinds.Contains(operation.Kind)
        ? Misuse(operation)
        : $"{Name} has no operation {OperationText.Name(operation.Kind)}, only {string.Join(", ", Kinds.Select(OperationText.Name))}";

    /// <summary>Returns the problem of an operation whose kind the model knows; null if there is none.</summary>
    private protected abstract string? Misuse(Operation operation);
}
