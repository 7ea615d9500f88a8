using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One kind of step: a sentence with holes for values.</summary>
/// <param name="Sentence">The sentence, with <c>{}</c> for each value.</param>
internal sealed record StepForm(string Sentence, IStepWord[] Words, Action<object?[]> Perform)
{
    private const string Hole = "{}";

    public StepRole Role { get; init; }

    /// <summary>The sentence's parts before, between and after the values.</summary>
    public string[] Parts => field ??= Sentence.Split(Hole);

    /// <summary>A step of this kind, as text; null if one of its words has no example.</summary>
    public string? Example => Words.All(word => word.Examples.Any()) ? Fill(Words.Select(word => word.Examples.First())) : null;

    public string Write(object?[] values) => Fill(Words.Select((word, i) => word.Write(values[i])));

    public override string ToString() => Fill(Words.Select(word => word.Name));

    private string Fill(IEnumerable<string> texts) => string.Concat(Parts.Zip(texts.Append(""), (part, text) => part + text));
}
