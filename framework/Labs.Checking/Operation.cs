using Labs.Checking.Models;

namespace Labs.Checking;

/// <summary>An operation of a client, with its result.</summary>
/// <param name="Client">The client's number. In each <see cref="Line"/>, a client starts an operation only when the one before has
/// returned, or was given up.</param>
/// <param name="Kind">The kind of operation.</param>
/// <param name="Call">The time of the call, in any unit.</param>
/// <param name="Return">
/// The time of the return; null if the operation never returned. Then it may have taken effect at any time after its call, or not at all.
/// </param>
public sealed record Operation(long Client, OperationKind Kind, string Key, long Call, long? Return)
{
    /// <summary>The value that is set or appended; for a get or read, the returned value. For an operation of a
    /// <see cref="Model{TState}"/>, it is the text of the result.</summary>
    public string? Value { get; init; }

    /// <summary>The name of an operation that a <see cref="Model{TState}"/> defines; null for all others.</summary>
    public string? Name { get; init; }

    /// <summary>The text of the input of an operation that a <see cref="Model{TState}"/> defines; null for all others.</summary>
    public string? Input { get; init; }

    /// <summary>The value that a compare-and-set expects.</summary>
    public string? Expected { get; init; }

    /// <summary>The version that a conditional put asks for, 0 to create the key; for a get, the returned version.</summary>
    public long Version { get; init; }

    /// <summary>The result; it has no meaning if the operation never returned.</summary>
    public OperationResult Result { get; init; }

    /// <summary>A number that distinguishes a client's concurrent operations.</summary>
    /// <remarks>Operations with the same client and the same number are never concurrent.</remarks>
    public int Line { get; init; }

    /// <summary>Whether the operation changes nothing.</summary>
    public bool IsRead => Kind.IsRead() || Meaning is { IsRead: true };

    /// <summary>Whether the client can't know if the operation was done.</summary>
    public bool IsUncertain => Return is null || Result == OperationResult.Maybe;

    /// <summary>The meaning of the operation in its <see cref="Model{TState}"/>.</summary>
    internal ModelCall? Meaning { get; init; }

    /// <summary>Describes the operation and its result in one sentence, without a full stop.</summary>
    public string Tell() => OperationText.WithoutTimes(this);
}
