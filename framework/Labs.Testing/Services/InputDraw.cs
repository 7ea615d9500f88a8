namespace Labs.Testing;

/// <summary>Draws the inputs of a declared service's operations, and the values of its steps.</summary>
internal sealed class InputDraw
{
    private readonly Dice _dice;
    private readonly TextDraw _texts;
    private readonly WordDice _words;
    private readonly List<string> _values = [];

    // Set before each use of _words, for its calls of DrawText.
    private bool _isDrawingWrite;

    public InputDraw(Dice dice, TimeSpan timeout)
    {
        (_dice, _texts) = (dice, new TextDraw(dice));
        _words = new WordDice(dice, timeout, DrawText);
    }

    public void DrawStyle() => _texts.DrawStyle(mayRepeat: true);

    /// <summary>Draws the values of an operation's step.</summary>
    /// <param name="keySource">An earlier call whose key it should use, if any.</param>
    /// <exception cref="DeclarationException">A word has no value.</exception>
    public object?[] Draw(ServiceOperation operation, PastCall? keySource = null)
    {
        object?[] values = DrawWords(operation.PlanWords, isWrite: !operation.IsObserver)
            ?? throw new DeclarationException($"an input of '{operation.Name}' has no values to choose from; give its StepWord some Examples");
        if (keySource is not null)
            ShareKey(operation, values, keySource);
        return values;
    }

    /// <summary>Draws the values of a step; returns null if one of its words has none.</summary>
    public object?[]? Draw(StepForm step) => DrawWords(step.Words, isWrite: true);

    private object?[]? DrawWords(IStepWord[] words, bool isWrite)
    {
        _isDrawingWrite = isWrite;
        return _words.Draw(words);
    }

    // Replaces the first key with one of the source's keys, unless the values have one of those already. After put("a", "x"), for
    // example, get("b") becomes get("a").
    private void ShareKey(ServiceOperation operation, object?[] values, PastCall source)
    {
        int place = Array.FindIndex(operation.PlanWords, word => word.IsKey);
        if (place < 0)
            return;
        var word = operation.Words[place];
        var sourceWords = source.Operation.Words;
        var keys = source.Input
            .Where((key, i) => sourceWords[i].IsKey && sourceWords[i].Type == word.Type && word.TryRead(word.Write(key), out _))
            .ToList();
        if (keys.Count > 0 && !keys.Intersect(values).Any())
            values[place] = _dice.Pick(keys);
    }

    // WordDice calls this for each text. For a key, it passes the number of the step's earlier keys, and for a value null.
    private string DrawText(int? keysBefore) => keysBefore switch
    {
        null => DrawValue(),
        0 => _texts.NextKey(_isDrawingWrite),
        _ => _dice.Chance(DeclaredOdds.SameKeyTwice) ? _texts.Key : _texts.OtherKey(),
    };

    private string DrawValue()
    {
        // A read asks for what was written.
        if (!_isDrawingWrite && _values.Count > 0)
            return _dice.Pick(_values);
        _values.Add(_texts.NextValue(_values));
        return _values[^1];
    }
}
