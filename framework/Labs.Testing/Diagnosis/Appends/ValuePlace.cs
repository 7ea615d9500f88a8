using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A part of the student's fields that may store the value of the failed operation's key. A diagnosis counts the copies of an
/// appended text in it, to see when the append was lost or duplicated.</summary>
/// <remarks>
/// <para>We don't know the student's design. One keeps the value as a string in <c>_values["k"]</c>, another as a list of pieces, and a
/// third in a log of operations on all keys. So a place consists of all strings under a <see cref="Root"/>, apart from those of other
/// keys.</para>
/// <para>Fields and items form a tree, and are identified by <i>paths</i>, which are indexes into <see cref="FieldHistory.Paths"/>.
/// <c>AncestryOf</c> lists a path and those that enclose it, from the inside out, and <c>TreeOf</c> lists a path and those inside it. A
/// <i>holder</i> of a text is a path whose string contains that text at some time.</para>
/// <para>A <see cref="NodeState"/> is one node's fields at one moment. <c>ContentOf</c> returns the whole string at a path in such a state:
/// empty if the path is absent or holds no text, and null if the run had no room left to record the string.</para>
/// </remarks>
/// <param name="holdersOf">Lists a text's holders, both inside and outside this place.</param>
/// <param name="shape">Restricts the place to one member of its items, such as each entry's <c>Committed</c>; null for no restriction. A
/// shape (<see cref="FieldHistory.ShapeOf"/>) is a path without its keys and indexes.</param>
internal sealed class ValuePlace(FailureScene scene, KeyWrites writes, Func<string, List<int>> holdersOf, int root, string? shape)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly Dictionary<string, List<int>> _holders = [];

    /// <summary>The path of the key's entry, or else of the collection or field that contains the texts.</summary>
    public int Root => root;

    /// <summary>Whether the root is an item that is named after the key, such as <c>_values["k"]</c>.</summary>
    public bool IsEntryOfKey => scene.Key!.IsInItemName(root);

    // The recorder of fields truncates large values. If one of these paths is present in a state, a part of the place may be missing.
    private List<int> TruncatedPaths => field ??= [.. _fields.TreeOf(root).Where(path => _fields.Paths[path].IsCut)];

    /// <summary>Lists the paths of this place that have ever contained a text.</summary>
    public List<int> HoldersOf(string text)
    {
        if (!_holders.TryGetValue(text, out var holders))
            _holders[text] = holders = holdersOf(text).FindAll(IsInPlace);
        return holders;
    }

    /// <summary>Counts the copies of a text in the whole place, in one state of a node's fields.</summary>
    public int CountCopies(string text, NodeState state) => HoldersOf(text).Sum(holder => CountCopies(text, state, holder));

    /// <summary>Counts the copies of a text in one holder. Unknown content, and content that belongs to another key, count as 0.</summary>
    public int CountCopies(string text, NodeState state, int holder)
    {
        int count = writes.CountCopies(text, scene.Contents.ContentOf(state, holder) ?? "");
        return count > 0 && BelongsToOtherKey(state, holder) ? 0 : count;
    }

    /// <summary>Lists the steps that changed a node's number of copies of a text, up to the server's reply to the wrong read.</summary>
    public List<CountChange> ChangesOf(string text, string node)
    {
        // StateOf returns the node's fields at the time of that reply.
        int last = scene.StateOf(node).StepIndex;
        var stepIndexes = HoldersOf(text).SelectMany(holder => _fields.StepsThatChange(node, holder)).Where(index => index <= last);
        var changes = stepIndexes.Distinct().Order().Select(index =>
            new CountChange(index, _fields.Steps[index], CountCopies(text, _fields.StateBefore(index)),
                CountCopies(text, _fields.StateAfter(index))));
        return [.. changes.Where(change => change.Before != change.After)];
    }

    /// <summary>Whether a state may have more copies than <see cref="CountCopies(string, NodeState)"/> finds, because the recorder has left
    /// something out.</summary>
    public bool IsPartlyUnknown(string text, NodeState state)
    {
        // Only some entries of a large dictionary are recorded. So an entry also vanishes when other entries push it past that limit.
        bool mayBeLeftOut = !state.Has(root) && !_fields.IsAlwaysRecorded(root);
        return mayBeLeftOut || TruncatedPaths.Exists(state.Has)
            || HoldersOf(text).Exists(holder => scene.Contents.ContentOf(state, holder) is null);
    }

    /// <summary>Whether the place holds a non-empty or unknown string, which tells an overwritten value from a cleared one.</summary>
    public bool HasContent(NodeState state) => _fields.TreeOf(root).Any(path => scene.Contents.ContentOf(state, path) is not "");

    private bool IsInPlace(int path) => _fields.AncestryOf(path).Contains(root) && (shape is null || _fields.ShapeOf(path) == shape);

    // In a list of pairs or of operations, the key is a member of the item, as in (Key="a", Value="[1]"). So take the outermost item below
    // the root that contains the holder, and see whether its members name another key, but not the failed operation's key.
    private bool BelongsToOtherKey(NodeState state, int holder)
    {
        if (IsEntryOfKey || _fields.AncestryOf(holder).TakeWhile(path => path != root).Where(_fields.IsItem).ToList() is not [.., int item])
            return false;
        var members = _fields.TreeOf(item).Where(path => path != holder).Select(state.TextOf).OfType<string>().ToList();
        return members.Exists(scene.Key!.IsOtherKey) && !members.Contains(FieldText.Quote(scene.Key.Text));
    }
}

/// <summary>A step, one recorded change of a node's fields, that changed the number of copies of a text in a
/// <see cref="ValuePlace"/>.</summary>
internal sealed record CountChange(int StepIndex, FieldStep Step, int Before, int After)
{
    public string Node => Step.Node;
}
