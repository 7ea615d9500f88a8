using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The key of a failed operation. It recognizes the key's entries, and those of its shard, in the student's fields.</summary>
internal sealed class FailureKey
{
    private readonly FieldHistory _fields;
    private readonly string _entryName;

    private FailureKey(string text, bool isOfStore, FieldHistory fields)
    {
        Text = text;
        _fields = fields;
        // The keys of a key/value store are texts, so its key "0" is not the first item of a list. Other services may have numbers as keys.
        string quoted = $"[{FieldText.Quote(text)}]";
        bool isText = isOfStore || fields.Paths.Any(path => path.Name == quoted);
        _entryName = isText ? quoted : $"[{text}]";
    }

    public string Text { get; }

    /// <summary>The key's shard; null if the lab has no shards.</summary>
    public int? Shard => _fields.Log.Shards.TryGetValue(Text, out int shard) ? shard : null;

    /// <summary>Returns the key of an operation; null if it has none.</summary>
    public static FailureKey? Of(TracedOperation? operation, FieldHistory fields)
    {
        if (operation?.Begin is not { Event: EventKind.Invoke, Type: { } key } begin)
            return null;
        return new FailureKey(key, isOfStore: begin.Operation?.Kind is not null, fields);
    }

    /// <summary>Whether a path is the key's item in a dictionary or a set.</summary>
    public bool IsEntry(int path) => _fields.Paths[path].Name == _entryName;

    /// <summary>Whether a path is the shard's item in a collection that has only the numbers of shards as its keys.</summary>
    public bool IsEntryOfShard(int path)
    {
        if (Shard is null || _fields.Paths[path].Name != $"[{Shard}]")
            return false;
        var names = _fields.PartsOf(_fields.Paths[path].Parent).Select(item => _fields.Paths[item].Name).ToHashSet();
        var shards = Enumerable.Range(0, _fields.Log.ShardCount).Select(shard => $"[{shard}]");
        // A short list, such as that of a group's servers, has some of these numbers by chance.
        return names.IsSubsetOf(shards) && names.Count > _fields.Log.ShardCount / 2;
    }
}
