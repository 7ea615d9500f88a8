namespace Labs.Testing;

/// <summary>Generates random arguments for the calls in a test of a service, such that the calls often touch the same data.</summary>
/// <remarks>
/// <para>With independent random strings, a get would almost never find what a put has stored. So keys come from a small pool, and reads
/// ask for values that were written before. A typical sequence is <c>put("k", "[1]")</c>, <c>get("k")</c>, <c>contains("k",
/// "[1]")</c>.</para>
/// <para>Each parameter is described by an <see cref="IStepParameter"/>, which the code calls a <i>word</i>. The arguments of a call are
/// chosen at random (<i>drawn</i>) in three stages:</para>
/// <list type="number">
/// <item><see cref="ArgumentGenerator"/> goes through the parameters, and draws an argument for each.</item>
/// <item>For a string, it calls back into <see cref="DrawText"/>, which picks a key or a value.</item>
/// <item>If the call is meant to collide with another call, <see cref="ShareKey"/> then overwrites its key.</item>
/// </list>
/// <para>Adding, removing or reordering a random choice changes the <i>plan</i> (the replayable list of steps) that a seed produces. Then
/// raise <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class InputGenerator
{
    private readonly Dice _dice;
    private readonly KeyValueGenerator _keysAndValues;
    private readonly ArgumentGenerator _arguments;
    private readonly List<string> _drawnValues = [];

    // An extra argument for the DrawText callback. It is set before each use of _arguments.
    private bool _isDrawingWrite;

    public InputGenerator(Dice dice, TimeSpan timeout)
    {
        (_dice, _keysAndValues) = (dice, new KeyValueGenerator(dice));
        _arguments = new ArgumentGenerator(dice, timeout, DrawText);
    }

    /// <summary>Chooses the pools of keys and values for a trial. Call it before drawing any arguments.</summary>
    /// <remarks>Some trials write the same value several times (<c>mayRepeat</c>), to expose servers that detect duplicates by their
    /// content.</remarks>
    public void DrawStyle() => _keysAndValues.DrawStyle(mayRepeat: true);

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
        // Both lists have the same order. Words has the real parameters, while PlanWords, like values, has references for earlier results.
        var word = operation.Words[keyIndex];
        var sourceWords = source.Operation.Words;
        // Only keys that are valid for this parameter qualify: they must have its type, and the word must be able to parse them.
        var sourceKeys = source.Input
            .Where((key, i) => sourceWords[i].IsKey && sourceWords[i].Type == word.Type && word.TryRead(word.Write(key), out _))
            .ToList();
        if (sourceKeys.Count > 0 && !sourceKeys.Intersect(values).Any())
            values[keyIndex] = _dice.Pick(sourceKeys);
    }

    // Draws one string argument. keyPosition is its index among the call's string keys, or null if it is not a key. For transfer(from, to,
    // note), the positions are 0, 1 and null.
    private string DrawText(int? keyPosition) => keyPosition switch
    {
        null => DrawValue(),
        // The first key comes from the pool. Only a write may add a new key.
        0 => _keysAndValues.NextKey(_isDrawingWrite),
        // A further key sometimes equals the first (Key), as in a transfer from an account to itself.
        _ => _dice.Chance(GeneratorTuning.SameKeyTwicePercent) ? _keysAndValues.Key : _keysAndValues.OtherKey(),
    };

    private string DrawValue()
    {
        // A read that takes a value should ask for one that has been written.
        if (!_isDrawingWrite && _drawnValues.Count > 0)
            return _dice.Pick(_drawnValues);
        _drawnValues.Add(_keysAndValues.NextValue(_drawnValues));
        return _drawnValues[^1];
    }
}
