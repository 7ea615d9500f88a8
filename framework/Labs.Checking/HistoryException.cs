namespace Labs.Checking;

/// <summary>Thrown if operations can't be a history, or if a model doesn't know them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HistoryException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="operation">The operation's place in the history.</param>
    /// <param name="other">The place of another operation that contradicts it, if there is one.</param>
    public HistoryException(string message, int operation, int? other = null)
        : base(message) =>
        (Operation, Other) = (operation, other);

    /// <summary>The operation's place in the history, from 0.</summary>
    public int Operation { get; }

    /// <summary>The place of another operation that contradicts it.</summary>
    public int? Other { get; }
}
