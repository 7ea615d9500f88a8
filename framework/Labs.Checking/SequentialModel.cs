using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>A built-in specification for the linearizability checker: how one key behaves when operations run one at a time.</summary>
/// <remarks>
/// <para>The checker searches, key by key, for an order of the recorded operations in which the model allows every result.</para>
/// <para>Each model states its behaviour twice. <see cref="Compile"/> builds the fast automaton on which the search decides the verdict. If
/// the search gets stuck, <see cref="Apply"/> replays the longest legal order to explain the violation. The two must agree, or the replay
/// can throw. To specify a service of your own, use <see cref="Model{TState}"/>.</para>
/// </remarks>
public abstract class SequentialModel : ServiceModel
{
    private protected SequentialModel()
    {
    }

    /// <summary>Keys with get, put and append; a key that doesn't exist reads as empty.</summary>
    public static SequentialModel Kv { get; } = new KvModel();

    /// <summary>Registers with read, write and compare-and-set.</summary>
    /// <remarks>Each key is a register, and starts with null.</remarks>
    public static SequentialModel Register { get; } = new RegisterModel();

    /// <summary>Keys with a value and a version.</summary>
    /// <remarks>A get returns both. A put names the version to replace, and 0 creates the key.</remarks>
    public static SequentialModel VersionedKv { get; } = new VersionedKvModel();

    /// <summary>All built-in sequential models.</summary>
    public static IReadOnlyList<SequentialModel> All { get; } = [Kv, Register, VersionedKv];

    /// <summary>The state of a key before the first operation.</summary>
    public abstract KeyState Initial { get; }

    internal override ISearchModel SearchModel => new BuiltInSearchModel(this);

    /// <summary>Applies an operation to the state of its key, and checks the operation's recorded result against that state.</summary>
    /// <remarks>If the client never learned the outcome (<see cref="Operation.IsUncertain"/>), the operation is assumed to have taken
    /// effect.</remarks>
    /// <returns>The next state; null if the operation can't have had its result in this state.</returns>
    public abstract KeyState? Apply(KeyState state, Operation operation);

    /// <summary>Describes a state with a phrase that completes "the key ...", such as <c>holds "a"</c> or <c>is empty</c>.</summary>
    /// <param name="beside">Another value in the same message, if any. A shortened value must still show how the two differ.</param>
    internal abstract string Describe(KeyState state, string? beside);

    /// <summary>Builds the automaton that the search uses for one key, specialized to the operations that occur.</summary>
    /// <param name="operations">One key's operations, without the reads that never returned.</param>
    internal abstract Automaton Compile(IReadOnlyList<Operation> operations);
}
