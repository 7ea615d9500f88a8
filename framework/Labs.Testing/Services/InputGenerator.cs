namespace Labs.Testing;

/// <summary>Generates random arguments for the operations of a service, and for the extra steps that its lab defines.</summary>
/// <remarks>
/// <para>To <i>draw</i> is to choose at random, and a <i>word</i> (<see cref="IStepParameter"/>) describes one parameter.
/// <see cref="ArgumentGenerator"/> draws an argument for each word, and calls back into this class for strings. Independent random strings
/// would rarely make two calls interact, so keys come from a small pool (<see cref="KeyValueGenerator"/>), and reads ask for values that
/// were written before.</para>
/// <para>Adding, removing or reordering a random choice changes the <i>plan</i> (the replayable list of steps) that a seed produces. Then
/// raise <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class InputGenerator
{
    private readonly Dice _dice;
    private readonly KeyValueGenerator _texts;
    private readonly ArgumentGenerator _arguments;
    private readonly List<string> _drawnValues = [];

    // An extra argument for the DrawText callback. It is set before each use of _arguments.
    private bool _isDrawingWrite;

    public InputGenerator(Dice dice, TimeSpan timeout)
    {
        (_dice, _texts) = (dice, new KeyValueGenerator(dice));
        _arguments = new ArgumentGenerator(dice, timeout, DrawText);
    }

    /// <summary>Chooses the pools of keys and values for a trial. Call it before drawing any arguments.</summary>
    public void DrawStyle() => _texts.DrawStyle(mayRepeat: true);

    /// <summary>Draws the arguments of a call, in the form in which a plan stores them.</summary>
    /// <remarks>In that form (<see cref="ServiceOperation.PlanWords"/>), an argument that must be an earlier result, such as a version, is
    /// only a reference like "the newest result".</remarks>
    /// <param name="keySource">Another call with which the new call should share a key, or null to choose the keys freely.</param>
    /// <exception cref="DeclarationException">A parameter has no values to choose from.</exception>
    public object?[] Draw(ServiceOperation operation, PastCall? keySource = null)
    {
        // An observer is a read, or an operation such as pop() that has a result and takes only keys.
        object?[] values = DrawWords(operation.PlanWords, isWrite: !operation.IsObserver)
            ?? throw new DeclarationException($"an input of '{operation.Name}' has no values to choose from; give its StepWord some Examples");
        if (keySource is not null)
            ShareKey(operation, values, keySource);
        return values;
    }

    /// <summary>Draws the arguments of a step that the lab defines. Returns null if a parameter has no values to choose from.</summary>
    public object?[]? Draw(StepDefinition step) => DrawWords(step.Words, isWrite: true);

    private object?[]? DrawWords(IStepParameter[] words, bool isWrite)
    {
        _isDrawingWrite = isWrite;
        return _arguments.Draw(words);
    }

    // Makes the new call touch a key of the source call: after put("a", "x"), get("b") becomes get("a"). It replaces the first key
    // argument, unless some argument already equals one of the keys of the source.
    private void ShareKey(ServiceOperation operation, object?[] values, PastCall source)
    {
        int keyIndex = Array.FindIndex(operation.PlanWords, word => word.IsKey);
        if (keyIndex < 0)
            return;
        var word = operation.Words[keyIndex];
        var sourceWords = source.Operation.Words;
        // Only keys that are valid for this parameter qualify: they must have its type, and the word must be able to parse them.
        var sourceKeys = source.Input
            .Where((key, i) => sourceWords[i].IsKey && sourceWords[i].Type == word.Type && word.TryRead(word.Write(key), out _))
            .ToList();
        if (sourceKeys.Count > 0 && !sourceKeys.Intersect(values).Any())
            values[keyIndex] = _dice.Pick(sourceKeys);
    }

    // ArgumentGenerator calls this for each string. keysBefore is null for a value. For a key, it is the number of string keys that the
    // same call has drawn already.
    // - The first key comes from the pool. Only a write may get a new key.
    // - A further key, as in transfer(from, to), usually differs from the first, which is _texts.Key.
    private string DrawText(int? keysBefore) => keysBefore switch
    {
        null => DrawValue(),
        0 => _texts.NextKey(_isDrawingWrite),
        _ => _dice.Chance(GeneratorTuning.SameKeyTwicePercent) ? _texts.Key : _texts.OtherKey(),
    };

    private string DrawValue()
    {
        // A read that takes a value should ask for one that has been written.
        if (!_isDrawingWrite && _drawnValues.Count > 0)
            return _dice.Pick(_drawnValues);
        _drawnValues.Add(_texts.NextValue(_drawnValues));
        return _drawnValues[^1];
    }
}
