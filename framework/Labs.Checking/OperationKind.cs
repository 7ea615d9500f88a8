namespace Labs.Checking;

/// <summary>What an <see cref="Operation"/> in a history asks the service to do.</summary>
/// <remarks>Each model accepts only its own <see cref="ServiceModel.Kinds"/>. History files use the names of the built-in kinds in lower
/// case, so renaming one changes the file format.</remarks>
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
    /// <summary>Whether a kind only reads. False for <c>Defined</c>, where that depends on the operation.</summary>
    public static bool IsRead(this OperationKind kind) => kind is OperationKind.Get or OperationKind.Read;
}
