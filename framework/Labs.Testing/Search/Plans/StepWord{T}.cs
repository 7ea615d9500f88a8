namespace Labs.Testing;

/// <summary>A value in the text of a step, such as a server or a time. <see cref="StepWord"/> has the usual ones.</summary>
/// <param name="Name">The placeholder in the list of all steps, such as <c>NODE</c>.</param>
/// <param name="Write">Returns the text of a value.</param>
/// <param name="Read">Returns the value of a text, and whether there is one. It reads everything that <paramref name="Write"/>
/// writes.</param>
/// <param name="Expected">Describes the right texts, after the word 'write'.</param>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed record StepWord<T>(string Name, Func<T, string> Write, Func<string, (bool IsRight, T Value)> Read, Func<string> Expected)
    : IStepWord
{
    /// <summary>Some right texts. <c>labs soak</c> tries the first in steps that were never drawn. If there are several, a misspelled value
    /// gets the nearest one as a suggestion.</summary>
    public IEnumerable<string> Examples { get; init; } = [];

    /// <summary>Returns a value in which each text is changed, the stored value before the key; <see langword="null"/> if values have no
    /// texts. A large trial uses it to make texts long, or new in each repetition.</summary>
    public Func<T, Func<string, string>, T>? ChangeTexts { get; init; }

    /// <summary>Whether the value is a key of a declared service: it names the only part of the state that the operation touches. A trial
    /// uses few keys, so that its operations meet.</summary>
    public bool IsKey { get; init; }

    internal bool IsCaller { get; init; }

    internal IReadOnlyList<object?>? Values { get; init; }

    internal ResultSource? Source { get; init; }

    /// <summary>Draws a value. Without it, one of the examples is drawn, with new texts.</summary>
    internal Func<WordDice, T>? Draw { get; init; }

    bool IStepWord.IsCaller => IsCaller;

    bool IStepWord.HasTexts => ChangeTexts is not null;

    IReadOnlyList<object?>? IStepWord.Values => Values;

    ResultSource? IStepWord.Source => Source;

    Type IStepWord.Type => typeof(T);

    bool IStepWord.TryDraw(WordDice dice, out object? value)
    {
        value = null;
        if (Draw is not null)
            value = Draw(dice);
        else if (Examples.Select(Read).Where(example => example.IsRight).ToList() is [_, ..] examples)
            value = ((IStepWord)this).ChangeTexts(dice.Dice.Pick(examples).Value, _ => dice.Text(IsKey));
        else
            return false;
        return true;
    }

    object? IStepWord.ChangeTexts(object? value, Func<string, string> change) =>
        ChangeTexts is null ? value : ChangeTexts((T)value!, change);

    string IStepWord.Expected => Expected();

    string IStepWord.Write(object? value) => Write((T)value!);

    bool IStepWord.TryRead(string text, out object? value)
    {
        (bool isRight, value) = Read(text);
        return isRight;
    }
}
