namespace Labs.Simulation;

/// <summary>Records the exact content of the texts in a student's fields that a <see cref="FieldStep"/> (the changes made by one stretch of
/// a node's code) shows only shortened or escaped.</summary>
/// <remarks>A report about a lost append must find the step at which the appended text vanished, but a step omits the middle of a long
/// value. Keeping every version of a growing value would take quadratic space. So each version is stored as the length of the prefix that
/// it shares with the previous version, plus the rest: "abc" followed by "abcde" is stored as (3, "de").</remarks>
internal sealed class TextEditLog
{
    private readonly Dictionary<(string Node, int Path), string> _lastTexts = [];
    private readonly List<TextEdit> _edits = [];
    private long _cost;

    public IReadOnlyList<TextEdit> Edits => _edits;

    /// <summary>Records the new value of a field or item, if it is a text whose content the step doesn't show exactly.</summary>
    /// <param name="path">The number that identifies the field or item.</param>
    public void Add(string node, int stepIndex, int path, FieldValue value)
    {
        // ReadContent returns the whole text, or null for another kind of value. PlainContentOf is what the step shows, without quotes.
        if (value.ReadContent() is not { } text || FieldText.PlainContentOf(value.Text) == text)
            return;
        int kept = text.AsSpan().CommonPrefixLength(_lastTexts.GetValueOrDefault((node, path)));
        // Don't split a surrogate pair, because half of one would be corrupted when a worker process sends the result to the grader.
        if (kept > 0 && char.IsHighSurrogate(text[kept - 1]))
            kept--;

        // The shared prefix needs no storage, but comparing it takes time, so it is charged at a reduced rate.
        long cost = text.Length - kept + (kept / FieldLimits.CharactersPerCost);
        if (_cost + cost > FieldLimits.EditedCharacters)
        {
            _edits.Add(new TextEdit(stepIndex, path, Kept: 0, Added: null));
            return;
        }

        _cost += cost;
        _lastTexts[(node, path)] = text;
        _edits.Add(new TextEdit(stepIndex, path, kept, text[kept..]));
    }
}

/// <summary>The text that a step has stored in a field or item, as a delta from the last edit with known text for the same node and
/// path.</summary>
/// <param name="Kept">The length of the prefix that both texts share.</param>
/// <param name="Added">The rest of the new text; null if the text is unknown, because the log had no room for it.</param>
internal sealed record TextEdit(int StepIndex, int Path, int Kept, string? Added);
