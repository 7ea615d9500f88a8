using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The change of one value between two states of a node.</summary>
internal sealed record FieldChange(int Path, NodeState Before, NodeState After)
{
    private const int ShownMax = 5;
    private const int NamesMax = 2;

    private FieldHistory Fields => Before.History;

    private string Container => Fields.NameOf(Fields.Paths[Path].Parent);

    /// <summary>Whether the value is only a Boolean, a time or a task.</summary>
    public bool IsFlag => Fields.Paths[Path] is { IsTime: true } or { IsWait: true } || IsBoolean;

    public bool IsBoolean => After.TextOf(Path) is "true" or "false";

    /// <summary>Whether a number has fallen, or a value or an item is gone.</summary>
    public bool GoesBack => After.IsNullOrAbsent(Path)
        || NumberIn(After, Path) < NumberIn(Before, Path)
        || After.PartsOf(Path).Count < Before.PartsOf(Path).Count;

    /// <summary>The line that has made the change; null if it is unknown.</summary>
    public SourceLine? Line => Fields.LineThatSets(Math.Max(After.LastChangeOf(Path), Before.StepIndex + 1), [Path]);

    public static long? NumberIn(NodeState state, int path) =>
        long.TryParse(state.TextOf(path), CultureInfo.InvariantCulture, out long number) ? number : null;

    public static FieldChange InStep(int stepIndex, int path, FieldHistory fields) =>
        new(path, fields.Before(stepIndex), fields.After(stepIndex));

    /// <summary>Lists what a turn has changed in the fields of the tested lab, the most telling change first.</summary>
    public static List<FieldChange> In(Turn turn, FieldHistory fields)
    {
        var steps = turn.StepIndexes.SelectMany(index => fields.Steps[index].Changes.Keys, (index, path) => (Index: index, Path: path));
        var changes = steps.Where(step => fields.IsOfTestedLab(step.Path) && fields.IsReadWhole(step.Path))
            .GroupBy(step => step.Path, step => step.Index)
            .Select(stepIndexes => new FieldChange(stepIndexes.Key, fields.Before(stepIndexes.Min()), fields.After(stepIndexes.Max())))
            .Where(change => change.Before.TextOf(change.Path) != change.After.TextOf(change.Path))
            .ToList();

        // A collection that has grown, or a value that is new, stands for all that it contains.
        var changed = changes.Select(change => change.Path).ToHashSet();
        changes.RemoveAll(change => fields.AncestryOf(change.Path).Skip(1).Any(changed.Contains));
        return [.. changes.OrderBy(change => change.IsFlag).ThenBy(change => change.IsInItem()).ThenBy(change => !change.GoesBack)];
    }

    /// <summary>Writes the first changes.</summary>
    /// <remarks>Others are named, but not counted, because a finder may have passed only some of a turn's changes.</remarks>
    public static string Describe(IReadOnlyList<FieldChange> changes)
    {
        // Of the same member of many items, the first one is enough. Booleans come last, but are short.
        var shown = changes.DistinctBy(change => change.Fields.ShapeOf(change.Path))
            .Where((change, place) => place < ShownMax || change.IsBoolean)
            .ToList();
        string others = shown.Count == changes.Count ? "" : $"; also {Names([.. changes.Except(shown)])}";
        return string.Join("; ", shown) + others;
    }

    /// <summary>Writes the change, such as <c>_term: 2 -> 3</c>.</summary>
    public override string ToString()
    {
        string name = Fields.NameOf(Path);
        string before = Before.Describe(Path);
        string after = After.Describe(Path);
        // A field that holds a timer or a delegate is not recorded until it is null for the first time.
        if (!Before.Has(Path) && After.IsNullOrAbsent(Path) && !Fields.IsItem(Path) && Before.Has(Fields.Paths[Path].Parent))
            return $"{name}: {FieldText.Unread} -> {after}";
        if (!Before.Has(Path))
            return After.IsMember(Path) ? $"adds {After.DescribeItem(Path)} to {Container}" : $"adds {name} = {after}";
        if (!After.Has(Path))
            return Before.IsMember(Path) ? $"removes {Before.DescribeItem(Path)} from {Container}" : $"removes {name} = {before}";
        bool showsOnlyCount = after == After.TextOf(Path);
        return $"{name}: {before} -> {after}{(showsOnlyCount ? NewItem() : "")}";
    }

    private static string Names(List<FieldChange> changes)
    {
        string names = string.Join(", ", changes.Take(NamesMax).Select(change => change.Fields.NameOf(change.Path)));
        return changes.Count > NamesMax ? $"{names} and more" : names;
    }

    // Names the item that a collection has gained, if that is its only change.
    private string NewItem()
    {
        var changed = Fields.PartsOf(Path).Where(part => After.Differences(part, Before).Any()).Take(2).ToList();
        bool isOneNewItem = changed is [int only] && Fields.IsItem(only) && !Before.Has(only) && Fields.IsReadWhole(only);
        return isOneNewItem ? $" (new: {After.DescribeItem(changed[0])})" : "";
    }

    private bool IsInItem() => Fields.AncestryOf(Path).Any(Fields.IsItem);
}
