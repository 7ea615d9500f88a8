namespace Labs.Testing;

/// <summary>One concrete step of a randomized test: a kind of step (its <i>form</i>) together with its arguments.</summary>
/// <remarks>For example, the form <c>{} puts {} in {}</c> and three values make the step <c>client/0 puts "x" in "k"</c>. Each value has a
/// <i>word</i> in the form, which prints and parses it. The step's <i>texts</i> are the free-form strings within its values, here "x" and
/// "k". Stress tests lengthen or vary them through <see cref="WithTexts"/>.</remarks>
/// <param name="Values">One argument for each of the form's words, in the same order.</param>
internal readonly record struct StepCall(StepDefinition Form, object?[] Values)
{
    /// <summary>The index that <see cref="WithTexts"/> gives to the value that a write stores, as opposed to its key.</summary>
    /// <remarks>The stored value comes first because words that are marked as keys are visited last. <see cref="KvSearch"/> doesn't mark
    /// its keys, but its steps name the value before the key.</remarks>
    public const int FirstText = 0;

    /// <summary>The number of arguments that can contain texts. A list of strings counts once.</summary>
    public int TextCount => Form.Words.Count(word => word.HasTexts);

    public bool HasTexts => TextCount > 0;

    /// <summary>Whether each argument can be parsed after it has been printed. If not, this step can't be saved and replayed.</summary>
    public bool IsReadable => Form.Words.Zip(Values, (word, value) => word.TryRead(word.Write(value), out _)).All(isRead => isRead);

    /// <summary>Returns a copy of the step in which each text is replaced.</summary>
    /// <param name="change">Maps a text and its index to the new text. Texts are numbered from 0 in the order of the arguments, except that
    /// keys come last.</param>
    public StepCall WithTexts(Func<string, int, string> change)
    {
        var (words, values, textIndex) = (Form.Words, Values.ToArray(), 0);
        foreach (int i in Enumerable.Range(0, values.Length).OrderBy(i => words[i].IsKey))
            values[i] = words[i].ChangeTexts(values[i], text => change(text, textIndex++));
        return this with { Values = values };
    }

    /// <summary>Runs the step's action, without adding the step to the trial's list of steps, its plan.</summary>
    public void Perform() => Form.Perform(Values);

    public override string ToString() => Form.Write(Values);
}
