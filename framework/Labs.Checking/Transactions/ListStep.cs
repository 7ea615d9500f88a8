namespace Labs.Checking.Transactions;

/// <summary>One step of a <see cref="Transaction"/>: it appends a value to a key's list, or reads the whole list.</summary>
public sealed record ListStep
{
    private ListStep(string key) => Key = key;

    /// <summary>The key.</summary>
    /// <remarks>A key that was never appended to has an empty list.</remarks>
    public string Key { get; }

    /// <summary>The appended value, unique for its key; null for a read.</summary>
    public long? Appended { get; private init; }

    /// <summary>The list that a read returned, oldest value first; null for an append, and for a read without a known result.</summary>
    public IReadOnlyList<long>? List { get; private init; }

    /// <summary>Creates a step that appends a value to the end of a key's list.</summary>
    /// <param name="value">The value. No other step of the history appends it to the same key.</param>
    public static ListStep Append(string key, long value) => new(key) { Appended = value };

    /// <summary>Creates a step that reads a key's list.</summary>
    /// <param name="list">The result, oldest value first; null if it is not known.</param>
    public static ListStep Read(string key, IReadOnlyList<long>? list) => new(key) { List = list };
}
