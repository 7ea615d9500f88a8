namespace Labs.Testing;

/// <summary>A step: its kind and its values.</summary>
internal readonly record struct StepCall(StepForm Form, object?[] Values)
{
    /// <summary>The number of values that have texts.</summary>
    public int Texts => Form.Words.Count(word => word.HasTexts);

    public bool HasTexts => Texts > 0;

    /// <summary>Returns the step with other texts. The function gets each text, and its place among the step's texts.</summary>
    public StepCall WithTexts(Func<string, int, string> change)
    {
        var (words, place) = (Form.Words, 0);
        return this with { Values = [.. Values.Select((value, i) => words[i].ChangeTexts(value, text => change(text, place++)))] };
    }

    public void Perform() => Form.Perform(Values);

    public override string ToString() => Form.Write(Values);
}
