using Labs.Checking.Models;

namespace Labs.Checking;

/// <summary>One entry of a <see cref="History"/>: what a client asked for, when the call began and returned, and its result.</summary>
/// <remarks>All models share this record. The model and the <paramref name="Kind"/> decide which of the optional properties have a
/// meaning.</remarks>
/// <param name="Client">The client's number. A client starts an operation only after its previous one has returned or was given up, unless
/// the two differ in <see cref="Line"/>.</param>
/// <param name="Kind">The kind of operation.</param>
/// <param name="Call">The time of the call, in any unit.</param>
/// <param name="Return">
/// The time of the return; null if the operation never returned. Then it may have taken effect at any time after its call, or not at all.
/// </param>
public sealed record Operation(long Client, OperationKind Kind, string Key, long Call, long? Return)
{
    /// <summary>The value that a write sets or appends, or that a get or read returned. For an operation of a <see cref="Model{TState}"/>,
    /// it is the result as text.</summary>
    public string? Value { get; init; }

    /// <summary>The name of an operation that a <see cref="Model{TState}"/> defines; null for all others.</summary>
    public string? Name { get; init; }

    /// <summary>The input, as text, of an operation that a <see cref="Model{TState}"/> defines; null for all others.</summary>
    public string? Input { get; init; }

    /// <summary>The value that a compare-and-set expects.</summary>
    public string? Expected { get; init; }

    /// <summary>The version that a conditional put expects the key to have (0 to create it), or that a get returned.</summary>
    public long Version { get; init; }

    /// <summary>Whether the operation succeeded, and if not, why. It has no meaning if the operation never returned.</summary>
    public OperationResult Result { get; init; }

    /// <summary>Tells apart the concurrent operations of one client, like a thread ID. It is not a line in a file.</summary>
    /// <remarks>Operations with the same client and line never overlap. A client that does one operation at a time leaves this at
    /// 0.</remarks>
    public int Line { get; init; }

    /// <summary>Whether the operation changes nothing.</summary>
    public bool IsRead => Kind.IsRead() || ModelCall is { IsRead: true };

    /// <summary>Whether the client can't know whether the operation took effect.</summary>
    public bool IsUncertain => Return is null || Result == OperationResult.Maybe;

    /// <summary>For an operation of a <see cref="Model{TState}"/>, the model's function with this input bound; null for all
    /// others.</summary>
    internal ModelCall? ModelCall { get; init; }

    /// <summary>Describes the operation and its result in one sentence, without a full stop.</summary>
    public string Tell() => OperationText.WithoutTimes(this);
}
