using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Counts how often an appended text occurs in one of a server's data structures, so that a failure report can show when the
/// server lost or duplicated it.</summary>
/// <remarks>
/// <para>For example, clients append "[1]", "[2]" and "[3]" to the key k, but a read of k returns "[1][3]". The run has recorded every
/// change of the student's fields. Suppose that <c>_values["k"]</c> went from "[1]" to "[1][2]" and then to "[1][3]". The count of "[2]"
/// there was 0, 1 and 0, so the report can point to the change that took it from 1 to 0.</para>
/// <para>Another student keeps the value as a list of pieces, or in a log of operations on all keys. So this class counts in all strings
/// below one field or item, and these strings are the <i>place</i>. <see cref="ValuePlaceLocator"/> chooses it.</para>
/// <para>A <i>path</i> is a number that stands for a field or an item, such as <c>_log[3].Value</c>. A <i>holder</i> of a text is a path
/// whose string has contained that text at some time.</para>
/// <para>The recording of large values has gaps, and what is missing counts as 0 copies. So ask <see cref="IsPartlyUnknown"/> before you
/// conclude that a text was lost. <c>AppendFactTests</c> checks the resulting reports.</para>
/// </remarks>
/// <param name="scene">The failed read, and the recording of its run.</param>
/// <param name="writes">The writes of the key that was read.</param>
/// <param name="holdersOf">Lists a text's holders, both inside and outside this place.</param>
/// <param name="shape">If an item has the value twice, as in <c>(Committed, Tentative)</c>, this selects one of the two members. It is a
/// result of <see cref="FieldHistory.ShapeOf"/>, or null to count in all members.</param>
internal sealed class ValuePlace(FailureScene scene, KeyWrites writes, Func<string, List<int>> holdersOf, int root, string? shape)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly Dictionary<string, List<int>> _cachedHolders = [];

    /// <summary>The path that encloses the whole place, such as <c>_values["k"]</c> or <c>_log</c>.</summary>
    public int Root => root;

    /// <summary>Whether the root is named after the key that was read, as <c>_values["k"]</c> is and <c>_log</c> is not.</summary>
    public bool IsEntryOfKey => ReadKey.IsInItemName(root);

    // A place is created only for a failed read of a key, so the key is not null.
    private OperationKey ReadKey => scene.Key!;

    // The paths at which the recorder has cut off a large value. If a state has such a path, a part of the place may be missing.
    private List<int> CutOffPaths => field ??= [.. _fields.TreeOf(root).Where(path => _fields.Paths[path].IsCut)];

    /// <summary>Lists the paths of this place that have ever contained a text.</summary>
    /// <remarks>This can include a log entry for another key, because a slot of a log can hold different keys over time. The counts look at
    /// one moment, and leave such entries out.</remarks>
    public List<int> HoldersOf(string text)
    {
        if (_cachedHolders.TryGetValue(text, out var cached))
            return cached;
        var holders = holdersOf(text).FindAll(IsInPlace);
        _cachedHolders[text] = holders;
        return holders;
    }

    /// <summary>Counts the copies of a text in the whole place, in a state, which is one node's fields at one moment.</summary>
    public int CountCopies(string text, NodeState state) => HoldersOf(text).Sum(holder => CountCopies(text, state, holder));

    /// <summary>Counts the copies of a text in one holder. A string that is unknown, or belongs to another key, has 0 copies.</summary>
    public int CountCopies(string text, NodeState state, int holder)
    {
        int count = writes.CountCopies(text, StringAt(holder, state) ?? "");
        if (count == 0 || BelongsToOtherKey(holder, state))
            return 0;
        return count;
    }

    /// <summary>Lists the changes of a node's number of copies of a text, oldest first, up to the reply to the failed read.</summary>
    /// <remarks>It looks only at steps that change a holder. So it misses a step that changes nothing but the key of a log entry.</remarks>
    public List<CountChange> ChangesOf(string text, string node)
    {
        // A step is one uninterrupted stretch of a node's code that has changed its fields. Steps are numbered in the order of time.
        int lastStepBeforeReply = scene.StateOf(node).StepIndex;
        var stepIndexes = HoldersOf(text)
            .SelectMany(holder => _fields.StepsThatChange(node, holder))
            .Where(index => index <= lastStepBeforeReply)
            .Distinct()
            .Order();

        List<CountChange> changes = [];
        foreach (int index in stepIndexes)
        {
            int before = CountCopies(text, _fields.StateBefore(index));
            int after = CountCopies(text, _fields.StateAfter(index));
            if (before != after)
                changes.Add(new CountChange(index, _fields.Steps[index], before, after));
        }

        return changes;
    }

    /// <summary>Whether a state may have more copies than <see cref="CountCopies(string, NodeState)"/> finds, because the recorder has left
    /// something out.</summary>
    public bool IsPartlyUnknown(string text, NodeState state)
    {
        // Only some items of a large dictionary are recorded. So a root that is absent from the recording may still exist.
        bool mayRootBeLeftOut = !state.Has(root) && !_fields.IsAlwaysRecorded(root);
        if (mayRootBeLeftOut || CutOffPaths.Exists(state.Has))
            return true;
        return HoldersOf(text).Exists(holder => StringAt(holder, state) is null);
    }

    /// <summary>Whether any string below the root is non-empty or unknown, which tells an overwritten value from a cleared one.</summary>
    /// <remarks>This is only a rough test, for ranking losses. Unlike the counts, it includes all members and all keys.</remarks>
    public bool HasContent(NodeState state) => _fields.TreeOf(root).Any(path => StringAt(path, state) is not "");

    // Returns "" if the path is absent or holds no text, and null if the run had no room left to record the string.
    private string? StringAt(int path, NodeState state) => scene.Contents.ContentOf(state, path);

    private bool IsInPlace(int path)
    {
        bool isBelowRoot = _fields.AncestryOf(path).Contains(root);
        return isBelowRoot && (shape is null || _fields.ShapeOf(path) == shape);
    }

    // A log mixes the operations on all keys. If k was read, the text in _log[3] = (Key="a", Value="[2]") must not count. We don't know
    // what the student calls the member Key, so this looks at the values of all other members of the item.
    private bool BelongsToOtherKey(int holder, NodeState state)
    {
        if (IsEntryOfKey)
            return false;
        if (FindOutermostItemAround(holder) is not { } item)
            return false;

        // TextOf returns a value as a report would display it, so a string comes with quotation marks.
        var otherValues = _fields.TreeOf(item).Where(path => path != holder).Select(state.TextOf).OfType<string>().ToList();
        return otherValues.Exists(ReadKey.IsOtherKey) && !otherValues.Contains(FieldText.Quote(ReadKey.Text));
    }

    // For the root _log and the holder _log[3].Pieces[0], this returns _log[3]. It returns null if no item lies between holder and root.
    private int? FindOutermostItemAround(int holder)
    {
        var pathsFromHolderToRoot = _fields.AncestryOf(holder).TakeWhile(path => path != root);
        var items = pathsFromHolderToRoot.Where(_fields.IsItem).ToList();
        return items.Count > 0 ? items[^1] : null;
    }
}

/// <summary>A step, one recorded change of a node's fields, that changed the number of copies of a text in a
/// <see cref="ValuePlace"/>.</summary>
internal sealed record CountChange(int StepIndex, FieldStep Step, int Before, int After)
{
    public string Node => Step.Node;
}
