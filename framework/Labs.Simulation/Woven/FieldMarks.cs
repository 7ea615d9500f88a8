namespace Labs.Simulation;

/// <summary>Receives the reads and writes of a submission's fields, and of the items of its collections.</summary>
/// <remarks>The weaver adds calls to this class. They record nothing unless the run keeps its fields.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FieldMarks
{
    private static int _recordingRuns;

    /// <summary>Whether a run that keeps its fields is going on in this process.</summary>
    /// <remarks>The marks are very frequent, and this is faster to read than the kernel of the calling thread.</remarks>
    internal static bool AreNeeded => _recordingRuns > 0;

    /// <summary>Marks that code is about to read a field of an object.</summary>
    public static void Reads(object? owner, string field)
    {
        if (AreNeeded)
            Add(UseKind.ReadsField, owner, field, file: null, line: 0);
    }

    /// <summary>Marks that code is about to look up an index or a key in a collection.</summary>
    public static void ReadsItem<TKey>(object? collection, TKey key)
    {
        if (AreNeeded)
            Add(UseKind.ReadsItem, collection, key, file: null, line: 0);
    }

    /// <summary>Marks that code is about to read the number of items in a collection.</summary>
    public static void ReadsCount(object? collection)
    {
        if (AreNeeded)
            Add(UseKind.ReadsCount, collection, member: null, file: null, line: 0);
    }

    /// <summary>Marks a line that is about to set a field of an object.</summary>
    public static void Writes(object? owner, string field, string file, int line)
    {
        if (AreNeeded)
            Add(UseKind.WritesField, owner, field, file, line);
    }

    /// <summary>Marks a line that is about to add, replace or remove items of a collection.</summary>
    public static void WritesItems(object? collection, string file, int line)
    {
        if (AreNeeded)
            Add(UseKind.WritesItems, collection, member: null, file, line);
    }

    /// <summary>Notes that a run which keeps its fields begins.</summary>
    internal static void BeginRun() => Interlocked.Increment(ref _recordingRuns);

    /// <summary>Notes that such a run has ended.</summary>
    internal static void EndRun() => Interlocked.Decrement(ref _recordingRuns);

    private static void Add(UseKind kind, object? owner, object? member, string? file, int line)
    {
        // A static constructor runs only in the first trial of a process.
        if (SourceMarks.Kernel?.Fields is { } fields && owner is not null && !StaticConstructorGuard.IsRunning)
            fields.AddUse(new FieldUse(kind, owner, member, file, line));
    }
}
