namespace Labs.Simulation;

/// <summary>Records the exact content of the texts that a <see cref="FieldStep"/> shows only shortened or escaped.</summary>
/// <remarks>A report about a lost append must know at which step the append's text vanished, but a step leaves out the middle of a long
/// value. Keeping each version of a growing value would take quadratic space. So this log keeps only what follows the beginning that a
/// version shares with the one before it.</remarks>
internal sealed class TextEditLog
{
    private readonly Dictionary<(string Node, int Path), string> _lastTexts = [];
    private readonly List<TextEdit> _edits = [];
    private long _cost;

    public IReadOnlyList<TextEdit> Edits => _edits;

    /// <summary>Records the new value of a path, if it is a text whose content the step doesn't show exactly.</summary>
    public void Add(string node, int stepIndex, int path, FieldValue value)
    {
        if (value.ReadContent() is not { } text || FieldText.PlainContentOf(value.Text) == text)
            return;
        int kept = text.AsSpan().CommonPrefixLength(_lastTexts.GetValueOrDefault((node, path)));
        // Half of a surrogate pair would not survive the way from a worker to the grader.
        if (kept > 0 && char.IsHighSurrogate(text[kept - 1]))
            kept--;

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

/// <summary>The text that a step has given a path, relative to the last known text of an edit at the same node and path.</summary>
/// <param name="Kept">The number of characters with which both texts begin.</param>
/// <param name="Added">The rest of the new text; null if the text is unknown, because the log had no room for it.</param>
internal sealed record TextEdit(int StepIndex, int Path, int Kept, string? Added);
