using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One kind of step in a randomized test: the sentence with which such a step is saved, and the action that runs it.</summary>
/// <remarks>The sentence is a template, such as <c>crash {} {}</c>. Filled with values, it becomes a line of the saved steps (the
/// <i>plan</i>): <c>crash raft/0 for 250 ms</c>. Filled with the names of its words, as <see cref="ToString"/> does, it becomes a syntax
/// summary: <c>crash NODE DURATION</c>.</remarks>
/// <param name="Words">For each <c>{}</c> in the sentence, in order, the object that prints and parses its value.</param>
/// <param name="Perform">Runs a step of this kind, given one value for each word.</param>
internal sealed record StepDefinition(string Sentence, IStepParameter[] Words, Action<object?[]> Perform)
{
    private const string Hole = "{}";

    /// <summary>What the step does to the nodes. It is used to present a run, and doesn't affect the run.</summary>
    public StepRole Role { get; init; }

    /// <summary>The text before, between and after the holes. There is one more literal than there are holes, and a literal may be
    /// empty.</summary>
    public string[] Literals => field ??= Sentence.Split(Hole);

    /// <summary>A sample line for this kind of step, built from each word's first example; null if a word has no examples.</summary>
    public string? Example => Words.All(word => word.Examples.Any()) ? Fill(Words.Select(word => word.Examples.First())) : null;

    public string Write(object?[] values) => Fill(Words.Select((word, i) => word.Write(values[i])));

    public override string ToString() => Fill(Words.Select(word => word.Name));

    private string Fill(IEnumerable<string> texts) => string.Concat(Literals.Zip(texts.Append(""), (literal, text) => literal + text));
}
