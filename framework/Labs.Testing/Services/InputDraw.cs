namespace Labs.Testing;

/// <summary>Draws the inputs of a declared service's operations, and the values of its steps.</summary>
internal sealed class InputDraw
{
    private readonly Dice _dice;
    private readonly TextDraw _texts;
    private readonly WordDice _words;
    private readonly List<string> _values = [];
    private bool _isWrite;

    public InputDraw(Dice dice, TimeSpan timeout)
    {
        (_dice, _texts) = (dice, new TextDraw(dice));
        _words = new WordDice(dice, timeout, Text);
    }

    /// <summary>Draws which keys and texts the trial has.</summary>
    public void DrawStyle() => _texts.DrawStyle(mayRepeat: true);

    /// <summary>Draws the values of an operation's step.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="like">An earlier call whose key it should use, if any.</param>
    /// <exception cref="DeclarationException">A word has no value.</exception>
    public object?[] Draw(ServiceOperation operation, (ServiceOperation Operation, object?[] Input)? like = null)
    {
        _isWrite = !operation.IsObserver;
        object?[] values = _words.Draw(operation.PlanWords)
            ?? throw new DeclarationException($"an input of '{operation.Name}' has no values to choose from; give its StepWord some Examples");
        int place = Array.FindIndex(operation.PlanWords, word => word.IsKey);
        if (place < 0 || like is not var (other, input))
            return values;
        var word = operation.Words[place];
        var keys = input.Where(
            (key, i) => other.Words[i].IsKey && other.Words[i].Type == word.Type && word.TryRead(word.Write(key), out _));
        if (keys.ToList() is [_, ..] fitting && !fitting.Intersect(values).Any())
            values[place] = _dice.Pick(fitting);
        return values;
    }

    /// <summary>Draws the values of a step; returns null if one of its words has none.</summary>
    public object?[]? Draw(StepForm step)
    {
        _isWrite = true;
        return _words.Draw(step.Words);
    }

    private string Text(int? keysBefore)
    {
        if (keysBefore == 0)
            return _texts.NextKey(_isWrite);
        if (keysBefore > 0)
            return _dice.Chance(DeclaredOdds.SameKeyTwice) ? _texts.Key : _texts.OtherKey();
        // A read asks for what was written.
        if (!_isWrite && _values.Count > 0)
            return _dice.Pick(_values);
        _values.Add(_texts.NextValue(_values));
        return _values[^1];
    }
}
