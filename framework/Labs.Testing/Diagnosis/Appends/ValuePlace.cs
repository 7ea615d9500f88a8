using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A part of the student's fields that may store the value of the failure's key. It counts the copies of a text there.</summary>
/// <remarks>One design keeps the value as a string in <c>_values["k"]</c>, and another as a list of pieces, or in a log of operations on
/// all keys. So a place is a <see cref="Root"/> with all texts inside it, apart from those of other keys.</remarks>
/// <param name="shape">If it is not null, only the texts with this <see cref="FieldHistory.ShapeOf">shape</see> count.</param>
internal sealed class ValuePlace(FailureScene scene, KeyWrites writes, Func<string, List<int>> holdersOf, int root, string? shape)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly Dictionary<string, List<int>> _holders = [];

    /// <summary>The path of the key's entry, or else of the collection or field that contains the texts.</summary>
    public int Root => root;

    public bool IsEntryOfKey => scene.Key!.IsInNameOf(root);

    // The paths that tell, by their presence, that the recorder has left out a part of this place.
    private List<int> InnerGaps => field ??= [.. _fields.TreeOf(root).Where(path => _fields.Paths[path].IsCut)];

    /// <summary>Lists the paths of this place that have ever contained a text.</summary>
    public List<int> HoldersOf(string text)
    {
        if (!_holders.TryGetValue(text, out var holders))
            _holders[text] = holders = holdersOf(text).FindAll(IsInPlace);
        return holders;
    }

    public int Count(string text, NodeState state) => HoldersOf(text).Sum(holder => Count(text, state, holder));

    public int Count(string text, NodeState state, int holder)
    {
        int count = writes.Count(text, scene.Contents.Of(state, holder) ?? "");
        return count > 0 && BelongsToOtherKey(state, holder) ? 0 : count;
    }

    /// <summary>Lists the steps that have changed a node's number of copies of a text, up to the failure's focus.</summary>
    public List<CountChange> ChangesOf(string text, string node)
    {
        int last = scene.StateOf(node).StepIndex;
        var stepIndexes = HoldersOf(text).SelectMany(holder => _fields.ChangesOf(node, holder)).Where(index => index <= last);
        var changes = stepIndexes.Distinct().Order().Select(index =>
            new CountChange(index, _fields.Steps[index], Count(text, _fields.Before(index)), Count(text, _fields.After(index))));
        return [.. changes.Where(change => change.Before != change.After)];
    }

    /// <summary>Whether a state may have more copies than <see cref="Count(string, NodeState)"/> finds, because the recorder has left
    /// something out.</summary>
    public bool IsPartlyUnknown(string text, NodeState state)
    {
        // An entry of a large dictionary also vanishes from the recording when other entries push it past the limit.
        bool mayBeLeftOut = !state.Has(root) && !_fields.IsReadWhole(root);
        return mayBeLeftOut || InnerGaps.Exists(state.Has) || HoldersOf(text).Exists(holder => scene.Contents.Of(state, holder) is null);
    }

    /// <summary>Whether the place contains any text in a state.</summary>
    public bool HasContent(NodeState state) => _fields.TreeOf(root).Any(path => scene.Contents.Of(state, path) is not "");

    private bool IsInPlace(int path) => _fields.AncestryOf(path).Contains(root) && (shape is null || _fields.ShapeOf(path) == shape);

    // In a list of pairs or of operations, the key is a member of the item, as in (Key="a", Value="[1]").
    private bool BelongsToOtherKey(NodeState state, int holder)
    {
        if (IsEntryOfKey || _fields.AncestryOf(holder).TakeWhile(path => path != root).Where(_fields.IsItem).ToList() is not [.., int item])
            return false;
        var members = _fields.TreeOf(item).Where(path => path != holder).Select(state.TextOf).OfType<string>().ToList();
        return members.Exists(scene.Key!.IsOtherKey) && !members.Contains(FieldText.Quote(scene.Key.Text));
    }
}

/// <summary>A step that has changed how often a node's place contains a text.</summary>
internal sealed record CountChange(int StepIndex, FieldStep Step, int Before, int After)
{
    public string Node => Step.Node;
}
