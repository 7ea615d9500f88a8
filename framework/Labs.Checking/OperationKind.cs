namespace Labs.Checking;

/// <summary>The kinds of operations.</summary>
/// <remarks>Each model knows some of them.</remarks>
public enum OperationKind
{
    /// <summary>Returns a key's value.</summary>
    Get,

    /// <summary>Sets a key's value.</summary>
    Put,

    /// <summary>Adds text to the end of a key's value.</summary>
    Append,

    /// <summary>Returns a register's value.</summary>
    Read,

    /// <summary>Sets a register's value.</summary>
    Write,

    /// <summary>Compare-and-set: sets a register's value if it is the expected one.</summary>
    Cas,

    /// <summary>An operation that a <see cref="Model{TState}"/> defines. <see cref="Operation.Name"/> says which.</summary>
    Defined,
}

internal static class OperationKindExtensions
{
    /// <summary>Whether a kind is the read of a built-in model.</summary>
    public static bool IsRead(this OperationKind kind) => kind is OperationKind.Get or OperationKind.Read;
}
