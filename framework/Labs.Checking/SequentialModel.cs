using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>The legal behaviour of one key when operations are done one after the other.</summary>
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

    /// <summary>All models.</summary>
    public static IReadOnlyList<SequentialModel> All { get; } = [Kv, Register, VersionedKv];

    /// <summary>The state of a key before the first operation.</summary>
    public abstract KeyState Initial { get; }

    internal override ISearchModel Orders => new BuiltInSearchModel(this);

    /// <summary>Applies an operation to the state of its key.</summary>
    /// <param name="state">The state before it.</param>
    /// <param name="operation">The operation. An uncertain one is assumed to be done.</param>
    /// <returns>The state after it; null if the operation can't have its result in this state.</returns>
    public abstract KeyState? Apply(KeyState state, Operation operation);

    /// <summary>Describes the state of a key, for the end of a sentence that begins with 'the key'.</summary>
    /// <param name="beside">The value with which the sentence contrasts the state's value, if any.</param>
    internal abstract string Describe(KeyState state, string? beside);

    /// <summary>Compiles the model for the search.</summary>
    /// <param name="operations">One key's operations, without the reads that never returned.</param>
    internal abstract Automaton Compile(IReadOnlyList<Operation> operations);
}
