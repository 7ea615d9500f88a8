using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Recognizes where the student's fields store the key of a failed operation, so that a report can focus on that key.</summary>
/// <remarks>We don't know the student's data structures, so this class goes by the names in the recorded fields. A <i>path</i> is an index
/// into <see cref="FieldHistory.Paths"/>. An item of a collection is named by its key or index in brackets. So the key k has the entry
/// <c>["k"]</c>, as in <c>_table["k"]</c>, and its shard may have the entry <c>[3]</c>.</remarks>
internal sealed class OperationKey
{
    private readonly FieldHistory _fields;
    private readonly string _entryName;
    private readonly HashSet<string> _otherEntryNames;

    private OperationKey(string text, bool isOfStore, FieldHistory fields, IEnumerable<string> allKeys)
    {
        Text = text;
        _fields = fields;
        // Decide whether the key 0 is named ["0"] or [0]. A key/value store's keys are strings, so its key must not match the first item of
        // a list. Other services may have numeric keys, so their key counts as a string only if the quoted name occurs somewhere.
        string quoted = $"[{FieldText.Quote(text)}]";
        bool isStringKey = isOfStore || fields.Paths.Any(path => path.Name == quoted);
        _entryName = isStringKey ? quoted : $"[{text}]";
        _otherEntryNames = [.. allKeys.Where(other => other != text).Select(other => $"[{FieldText.Quote(other)}]")];
    }

    public string Text { get; }

    /// <summary>The key's shard; null if the lab has no shards.</summary>
    public int? Shard => _fields.Log.Shards.TryGetValue(Text, out int shard) ? shard : null;

    /// <summary>Returns the key of a client's operation; null for other work, and for an operation without a key.</summary>
    public static OperationKey? Of(TracedOperation? operation, FieldHistory fields, RunIndex index)
    {
        // The events of a client's operation have its key in Type.
        if (operation?.Begin is not { Event: EventKind.Invoke, Type: { } key } begin)
            return null;
        var allKeys = index.Operations.Select(other => other.Begin.Type).OfType<string>();
        // If an operation has several keys, the Conflict event, with which a check marked it as wrong, names the key at fault. Only the
        // get, put and append of a key/value store have a Kind.
        return new OperationKey(operation.Conflict?.Type ?? key, isOfStore: begin.Operation?.Kind is not null, fields, allKeys);
    }

    /// <summary>Whether a path is the key's item in a dictionary or a set.</summary>
    public bool IsEntry(int path) => _fields.Paths[path].Name == _entryName;

    /// <summary>Whether a path is an item whose name contains the key, as <c>[("k", 3)]</c> does if the student wraps keys.</summary>
    public bool IsInItemName(int path) =>
        IsEntry(path) || (_fields.IsItem(path) && _fields.Paths[path].Name.Contains(FieldText.Quote(Text), StringComparison.Ordinal));

    /// <summary>Whether a recorded value, including its quotation marks, is another key that clients have used.</summary>
    public bool IsOtherKey(string recorded) => _otherEntryNames.Contains($"[{recorded}]");

    /// <summary>Whether a path is the item of another key that clients have used, or of another shard.</summary>
    public bool IsEntryOfOther(int path) =>
        _otherEntryNames.Contains(_fields.Paths[path].Name) || (_fields.Paths[path].Name != $"[{Shard}]" && IsEntryOfAnyShard(path));

    /// <summary>Whether a path is the item for the key's shard, in a collection that appears to be indexed by shard.</summary>
    public bool IsEntryOfShard(int path) => _fields.Paths[path].Name == $"[{Shard}]" && IsEntryOfAnyShard(path);

    // Guesses whether the path's collection is indexed by shard, from all the indexes that the collection has ever had.
    private bool IsEntryOfAnyShard(int path)
    {
        if (Shard is null || !_fields.IsItem(path))
            return false;
        var names = _fields.PartsOf(_fields.Paths[path].Parent).Select(item => _fields.Paths[item].Name).ToHashSet();
        var shards = Enumerable.Range(0, _fields.Log.ShardCount).Select(shard => $"[{shard}]");
        // Any short list, such as that of a group's servers, has indexes that are valid shard numbers. So require most of the shards.
        return names.IsSubsetOf(shards) && names.Count > _fields.Log.ShardCount / 2;
    }
}
