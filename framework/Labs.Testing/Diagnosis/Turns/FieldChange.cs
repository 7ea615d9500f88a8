using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The change of one value between two states of a node.</summary>
internal sealed record FieldChange(int Path, NodeState Before, NodeState After)
{
    private const int ValueLength = 40;
    private const int ListLength = 102;

    private FieldHistory Fields => Before.History;

    /// <summary>Whether the value is only a Boolean, a time or a task.</summary>
    public bool IsFlag => Fields.Paths[Path] is { IsTime: true } or { IsWait: true } || After.TextOf(Path) is "true" or "false";

    /// <summary>Whether a number has fallen, or a value or an item is gone.</summary>
    public bool GoesBack => After.IsNullOrAbsent(Path)
        || NumberIn(After, Path) < NumberIn(Before, Path)
        || After.PartsOf(Path).Count < Before.PartsOf(Path).Count;

    /// <summary>Returns the value of a path if it is a whole number; otherwise null.</summary>
    public static long? NumberIn(NodeState state, int path) =>
        long.TryParse(state.TextOf(path), CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>Lists what a turn has changed in the fields of the tested lab, the most telling change first.</summary>
    public static List<FieldChange> In(Turn turn, FieldHistory fields)
    {
        var steps = turn.Moments.SelectMany(moment => fields.Steps[moment].Changes.Keys, (moment, path) => (Moment: moment, Path: path));
        var changes = steps.Where(step => fields.IsOfTestedLab(step.Path) && fields.IsReadWhole(step.Path))
            .GroupBy(step => step.Path, step => step.Moment)
            .Select(moments => new FieldChange(moments.Key, fields.Before(moments.Min()), fields.After(moments.Max())))
            .Where(change => change.Before.TextOf(change.Path) != change.After.TextOf(change.Path))
            .ToList();

        // A collection that has grown, or a value that is new, stands for all that it contains.
        var changed = changes.Select(change => change.Path).ToHashSet();
        changes.RemoveAll(change => fields.AncestryOf(change.Path).Skip(1).Any(changed.Contains));
        return [.. changes.OrderBy(change => change.IsFlag).ThenBy(change => change.IsInItem()).ThenBy(change => !change.GoesBack)];
    }

    /// <summary>Writes as many changes as fit into two rows.</summary>
    /// <remarks>The others are not counted, because a finder may have passed only some of a turn's changes.</remarks>
    public static string Describe(IReadOnlyList<FieldChange> changes)
    {
        // Of the same member of many items, the first one is enough.
        var kinds = changes.DistinctBy(change => change.Fields.ShapeOf(change.Path));
        List<string> shown = [];
        int left = changes.Count;
        foreach (var together in kinds.GroupBy(change => change.Transition()))
        {
            var names = together.SkipLast(1).Select(change => change.Fields.NameOf(change.Path));
            string text = string.Join(", ", names.Append(together.Last().ToString()));
            if (shown.Count > 0 && shown.Sum(other => other.Length + 2) + text.Length > ListLength)
                continue;
            shown.Add(text);
            left -= together.Count();
        }

        if (left > 0)
            shown.Add("and more");
        return string.Join("; ", shown);
    }

    /// <summary>Writes the change, such as <c>_term: 2 -> 3</c>.</summary>
    public string Describe(int valueLength)
    {
        string name = Fields.NameOf(Path);
        string before = Before.Describe(Path, valueLength);
        string after = After.Describe(Path, valueLength);
        if (!Before.Has(Path))
            return after == FieldText.Member ? $"adds {name}" : $"adds {name} = {after}";
        if (!After.Has(Path))
            return before == FieldText.Member ? $"removes {name}" : $"removes {name} = {before}";
        return $"{name}: {before} -> {after}";
    }

    public override string ToString() => Describe(Before.Has(Path) && After.Has(Path) ? ValueLength / 2 : ValueLength);

    private bool IsInItem() => Fields.AncestryOf(Path).Any(Fields.IsItem);

    // Numbers that move together, such as two indexes, share one text.
    private string Transition() => NumberIn(Before, Path) is { } from && NumberIn(After, Path) is { } to ? $"{from} to {to}" : $"{Path}";
}
