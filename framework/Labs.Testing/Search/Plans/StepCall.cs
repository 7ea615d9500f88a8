namespace Labs.Testing;

/// <summary>A step: its kind and its values.</summary>
internal readonly record struct StepCall(StepForm Form, object?[] Values)
{
    /// <summary>The place of a write's value among its texts. Declared keys come last, and KvSearch's steps name the value first.</summary>
    public const int FirstText = 0;

    /// <summary>The number of values that have texts.</summary>
    public int Texts => Form.Words.Count(word => word.HasTexts);

    public bool HasTexts => Texts > 0;

    /// <summary>Whether each value can be read from the text that its word writes.</summary>
    public bool IsReadable => Form.Words.Zip(Values, (word, value) => word.TryRead(word.Write(value), out _)).All(isRead => isRead);

    /// <summary>Returns the step with other texts. The function gets each text, and its place among the step's texts. Keys
    /// come last.</summary>
    public StepCall WithTexts(Func<string, int, string> change)
    {
        var (words, values, place) = (Form.Words, Values.ToArray(), 0);
        foreach (int i in Enumerable.Range(0, values.Length).OrderBy(i => words[i].IsKey))
            values[i] = words[i].ChangeTexts(values[i], text => change(text, place++));
        return this with { Values = values };
    }

    public void Perform() => Form.Perform(Values);

    public override string ToString() => Form.Write(Values);
}
