using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Gives the exact content of the strings and buffers in a student's fields, so that a diagnosis can search in them.</summary>
/// <remarks>The text that <see cref="FieldHistory"/> has for a value is meant for readers: it is escaped, and lacks the middle of a long
/// value. This class restores such values from the run's <see cref="TextEdit"/>s.</remarks>
internal sealed class FieldContents(FieldHistory fields)
{
    private readonly ILookup<(string Node, int Path), TextEdit> _edits =
        fields.Log.TextEdits.ToLookup(edit => (fields.Steps[edit.StepIndex].Node, edit.Path));

    // For each node and path, the content after each step that has an edit.
    private readonly Dictionary<(string Node, int Path), Dictionary<int, string?>> _restored = [];

    /// <summary>Returns the content of a path. It is empty if the path is absent or not a text, and null if it is unknown.</summary>
    public string? Of(NodeState state, int path)
    {
        if (state.TextOf(path) is not { } shown)
            return "";
        bool isEdited = Restore(state.Node, path).TryGetValue(fields.LastSetOf(state.Node, path, state.StepIndex), out string? content);
        return isEdited ? content : FieldText.PlainContentOf(shown);
    }

    /// <summary>Lists the paths whose content has ever included a text, on any node.</summary>
    public List<int> HoldersOf(string text)
    {
        HashSet<int> holders = [];
        foreach (var (stepIndex, step) in fields.Steps.Index())
        {
            var after = fields.After(stepIndex);
            foreach (int path in step.Changes.Keys.Where(path => !holders.Contains(path) && fields.IsOfTestedLab(path)))
            {
                if (Of(after, path)?.Contains(text, StringComparison.Ordinal) == true)
                    holders.Add(path);
            }
        }

        return [.. holders.Order()];
    }

    private Dictionary<int, string?> Restore(string node, int path)
    {
        if (_restored.TryGetValue((node, path), out var contents))
            return contents;
        _restored[(node, path)] = contents = [];
        string last = "";
        foreach (var edit in _edits[(node, path)])
        {
            if (edit.Added is not null)
                last = last[..edit.Kept] + edit.Added;
            contents[edit.StepIndex] = edit.Added is null ? null : last;
        }

        return contents;
    }
}
