using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The key of a failed operation. It recognizes the key's entries, and those of its shard, in the student's fields.</summary>
internal sealed class FailureKey
{
    private readonly FieldHistory _fields;
    private readonly string _entryName;
    private readonly HashSet<string> _otherNames;

    private FailureKey(string text, bool isOfStore, FieldHistory fields, IEnumerable<string> allKeys)
    {
        Text = text;
        _fields = fields;
        // The keys of a key/value store are texts, so its key "0" is not the first item of a list. Other services may have numbers as keys.
        string quoted = $"[{FieldText.Quote(text)}]";
        bool isText = isOfStore || fields.Paths.Any(path => path.Name == quoted);
        _entryName = isText ? quoted : $"[{text}]";
        _otherNames = [.. allKeys.Where(other => other != text).Select(other => $"[{FieldText.Quote(other)}]")];
    }

    public string Text { get; }

    /// <summary>The key's shard; null if the lab has no shards.</summary>
    public int? Shard => _fields.Log.Shards.TryGetValue(Text, out int shard) ? shard : null;

    public static FailureKey? Of(TracedOperation? operation, FieldHistory fields, RunIndex index)
    {
        if (operation?.Begin is not { Event: EventKind.Invoke, Type: { } key } begin)
            return null;
        var allKeys = index.Operations.Select(other => other.Begin.Type).OfType<string>();
        return new FailureKey(operation.Conflict?.Type ?? key, isOfStore: begin.Operation?.Kind is not null, fields, allKeys);
    }

    /// <summary>Whether a path is the key's item in a dictionary or a set.</summary>
    public bool IsEntry(int path) => _fields.Paths[path].Name == _entryName;

    /// <summary>Whether a path is an item whose name contains the key, as <c>[("k", 3)]</c> does if the student wraps keys.</summary>
    public bool IsInNameOf(int path) =>
        IsEntry(path) || (_fields.IsItem(path) && _fields.Paths[path].Name.Contains(FieldText.Quote(Text), StringComparison.Ordinal));

    /// <summary>Whether a recorded text is another key that clients have used.</summary>
    public bool IsOtherKey(string recorded) => _otherNames.Contains($"[{recorded}]");

    /// <summary>Whether a path is the item of another key that clients have used, or of another shard.</summary>
    public bool IsEntryOfOther(int path) =>
        _otherNames.Contains(_fields.Paths[path].Name) || (_fields.Paths[path].Name != $"[{Shard}]" && IsEntryOfAnyShard(path));

    /// <summary>Whether a path is the shard's item in a collection that has only the numbers of shards as its keys.</summary>
    public bool IsEntryOfShard(int path) => _fields.Paths[path].Name == $"[{Shard}]" && IsEntryOfAnyShard(path);

    private bool IsEntryOfAnyShard(int path)
    {
        if (Shard is null || !_fields.IsItem(path))
            return false;
        var names = _fields.PartsOf(_fields.Paths[path].Parent).Select(item => _fields.Paths[item].Name).ToHashSet();
        var shards = Enumerable.Range(0, _fields.Log.ShardCount).Select(shard => $"[{shard}]");
        // A short list, such as that of a group's servers, has some of these numbers by chance.
        return names.IsSubsetOf(shards) && names.Count > _fields.Log.ShardCount / 2;
    }
}
