using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Recovers the exact content of the strings and buffers in a student's fields, so that a failure report can search them, for
/// example to find where an appended text was lost.</summary>
/// <remarks>
/// <para><see cref="FieldHistory"/> records how the fields change. A <i>path</i> is a number that identifies one value, such as
/// <c>Store._table["k"]</c>. A <i>step</i> holds the changes made by one uninterrupted stretch of a node's code.</para>
/// <para>The texts in a step are meant for display: they are escaped, and a long value lacks its middle. For such values, the run also
/// records a <see cref="TextEdit"/>, which says how much of the last known content to keep, and what to append. For example, "abc" followed
/// by "abde" gives (Kept: 2, Added: "de"). This class replays the edits.</para>
/// </remarks>
internal sealed class FieldContents(FieldHistory fields)
{
    private readonly ILookup<(string Node, int Path), TextEdit> _edits =
        fields.Log.TextEdits.ToLookup(edit => (fields.Steps[edit.StepIndex].Node, edit.Path));

    // Caches ReplayEdits.
    private readonly Dictionary<(string Node, int Path), Dictionary<int, string?>> _contentsByStep = [];

    /// <summary>Returns the content at a path. It is empty if the path is absent or holds no text, and null if the content is unknown,
    /// because the run had no room left to record it.</summary>
    /// <param name="state">One node's fields, just after a step.</param>
    public string? ContentOf(NodeState state, int path)
    {
        if (state.TextOf(path) is not { } shown)
            return "";
        // LastSetOf returns the index of the step that set the current value. If that step recorded no edit, the displayed text is exact,
        // and PlainContentOf only has to unquote it.
        bool isEdited = ReplayEdits(state.Node, path).TryGetValue(fields.LastSetOf(state.Node, path, state.StepIndex), out string? content);
        return isEdited ? content : FieldText.PlainContentOf(shown);
    }

    /// <summary>Lists the paths whose content has ever included a text, on any node.</summary>
    /// <remarks>Objects of an earlier lab that the tested lab builds on, such as Raft under a key-value store, are not searched.</remarks>
    public List<int> HoldersOf(string text)
    {
        HashSet<int> holders = [];
        foreach (var (stepIndex, step) in fields.Steps.Index())
        {
            var after = fields.StateAfter(stepIndex);
            foreach (int path in step.Changes.Keys.Where(path => !holders.Contains(path) && fields.IsOfTestedLab(path)))
            {
                if (ContentOf(after, path)?.Contains(text, StringComparison.Ordinal) == true)
                    holders.Add(path);
            }
        }

        return [.. holders.Order()];
    }

    // Maps the index of each step that has an edit of the path to the content after that step, or to null if the content is unknown.
    private Dictionary<int, string?> ReplayEdits(string node, int path)
    {
        if (_contentsByStep.TryGetValue((node, path), out var contents))
            return contents;
        _contentsByStep[(node, path)] = contents = [];
        string lastKnown = "";
        foreach (var edit in _edits[(node, path)])
        {
            // Added is null if the run had no room for the text. The next edit is then still relative to the last known content.
            if (edit.Added is not null)
                lastKnown = lastKnown[..edit.Kept] + edit.Added;
            contents[edit.StepIndex] = edit.Added is null ? null : lastKnown;
        }

        return contents;
    }
}
