using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Hooks through which a submission reports each access to its fields and collections, so that a failure report can say which
/// values the code read, and which line changed them.</summary>
/// <remarks>Labs rewrites (<i>weaves</i>) a submission's compiled code to call these hooks, the <i>marks</i>. For example, <c>_term = 5</c>
/// is preceded by <c>Writes(this, "_term", file, line)</c>. All runs execute the marks, but only a run that is repeated for a report
/// records fields. So a mark must be very cheap when nothing is recorded, and must never change the run.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FieldMarks
{
    private static int _recordingRuns;

    /// <summary>Whether any run in this process is recording fields.</summary>
    /// <remarks>The marks are very frequent, and this static field is faster to read than <see cref="SourceMarks.Kernel"/>, the
    /// thread-static reference to the current run. It is only a first filter, because the recording run may be on another thread.</remarks>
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

    /// <summary>Marks a line of a constructor, or a field's initializer, that is about to set a field of an object.</summary>
    public static void Initializes(object? owner, string field, string file, int line)
    {
        if (AreNeeded)
            Add(UseKind.InitializesField, owner, field, file, line);
    }

    /// <summary>Marks that code is about to take the address of a field, through which the given line may change it.</summary>
    /// <remarks>Line 0 means that any line may do so.</remarks>
    public static void MayWrite(object? owner, string field, string file, int line)
    {
        if (AreNeeded)
            Add(UseKind.MayWriteField, owner, field, file, line);
    }

    /// <summary>Marks a line that is about to add, replace or remove items of a collection.</summary>
    /// <remarks>Line 0 means that, from now on, code can change the collection without a mark, for example through a delegate.</remarks>
    public static void WritesItems(object? collection, string file, int line)
    {
        if (AreNeeded)
            Add(UseKind.WritesItems, collection, member: null, file, line);
    }

    /// <summary>Turns the marks on for a run that records fields. Each call must be paired with <see cref="EndRun"/>.</summary>
    internal static void BeginRun() => Interlocked.Increment(ref _recordingRuns);

    /// <summary>Notes that a run which records fields has ended.</summary>
    internal static void EndRun() => Interlocked.Decrement(ref _recordingRuns);

    // 'member' is a field's name, or an item's key or index. Only writes have a file and a line. If this were inlined, its
    // locals would slow down the submission's methods even in runs that record nothing.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Add(UseKind kind, object? owner, object? member, string? file, int line)
    {
        // Skip static constructors. They run only once per process, so the record would depend on which trials have run before.
        if (SourceMarks.Kernel is not { FieldRecorder: { } fields } kernel || owner is null || StaticConstructorGuard.IsRunning)
            return;
        fields.AddUse(new FieldUse(kind, owner, member, file, line));
        if (kind == UseKind.WritesField && line != 0)
            kernel.LineRecorders!.Replies.RecordWrite(owner, file!, line);
    }
}
