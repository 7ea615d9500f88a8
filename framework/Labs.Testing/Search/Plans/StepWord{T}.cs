namespace Labs.Testing;

/// <summary>A <i>word</i> describes one argument of a step, such as a server or a time: how to print it, parse it, and generate
/// it.</summary>
/// <remarks>A <i>search</i> is a test with random steps. It saves them as lines of text, such as <c>wait 250 ms</c>, and replays this
/// <i>plan</i> by parsing the lines. So <paramref name="Read"/> must accept everything that <paramref name="Write"/> produces.
/// <see cref="StepWord"/> has ready-made words for the common types.</remarks>
/// <param name="Name">The placeholder that stands for the argument when the kinds of step are listed, such as <c>NODE</c>.</param>
/// <param name="Write">Formats a value.</param>
/// <param name="Read">Parses a text. If the text is invalid, <c>IsRight</c> is false and the value is ignored.</param>
/// <param name="Expected">Describes the valid texts for an error message, in words that can follow 'write', such as "a number from 1 to
/// 9".</param>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed record StepWord<T>(string Name, Func<T, string> Write, Func<string, (bool IsRight, T Value)> Read, Func<string> Expected)
    : IStepParameter
{
    /// <summary>Some valid texts.</summary>
    /// <remarks>A word without a generator of its own takes its random values from them. If there are several, the error for a misspelled
    /// value suggests the closest. The first example serves to test a kind of step that no trial has generated (<c>labs
    /// soak</c>).</remarks>
    public IEnumerable<string> Examples { get; init; } = [];

    /// <summary>Applies a function to each free-form string within a value, and returns the new value; <see langword="null"/> if the type
    /// contains no such strings.</summary>
    /// <remarks>Large trials (stress tests) use it to make strings long, or different in each repetition. They assume that the first
    /// string is the data that a write stores. So if a value holds both data and a key, apply the function to the data first.</remarks>
    public Func<T, Func<string, string>, T>? ChangeTexts { get; init; }

    /// <summary>Whether the argument is a key of a declared service, which means that the operation touches only the state that belongs to
    /// its keys.</summary>
    /// <remarks>A trial uses only a few keys, so that its operations interact.</remarks>
    public bool IsKey { get; init; }

    /// <summary>Whether this is <see cref="StepWord.Caller"/>, whose value Labs replaces with the number of the calling client.</summary>
    internal bool IsCaller { get; init; }

    /// <summary>All possible values, if the word is a choice from a fixed list; otherwise null.</summary>
    internal IReadOnlyList<object?>? Values { get; init; }

    /// <summary>Where the value comes from if it is an earlier operation's result, such as a version that a get returned; null if the plan
    /// states the value itself.</summary>
    internal ResultSource? Source { get; init; }

    /// <summary>Generates a random value; null if the values are to be derived from <see cref="Examples"/>.</summary>
    internal Func<ArgumentGenerator, T>? Draw { get; init; }

    // The rest implements IStepParameter, the untyped view that lets a step keep words of different types in one array.
    bool IStepParameter.IsCaller => IsCaller;

    bool IStepParameter.HasTexts => ChangeTexts is not null;

    IReadOnlyList<object?>? IStepParameter.Values => Values;

    ResultSource? IStepParameter.Source => Source;

    Type IStepParameter.Type => typeof(T);

    bool IStepParameter.TryDraw(ArgumentGenerator dice, out object? value)
    {
        value = null;
        // Without a generator, pick a valid example and replace each string in it with a newly generated one.
        if (Draw is not null)
            value = Draw(dice);
        else if (Examples.Select(Read).Where(example => example.IsRight).ToList() is [_, ..] examples)
            value = ((IStepParameter)this).ChangeTexts(dice.Dice.Pick(examples).Value, _ => dice.Text(IsKey));
        else
            return false;
        return true;
    }

    object? IStepParameter.ChangeTexts(object? value, Func<string, string> change) =>
        ChangeTexts is null ? value : ChangeTexts((T)value!, change);

    string IStepParameter.Expected => Expected();

    string IStepParameter.Write(object? value) => Write((T)value!);

    bool IStepParameter.TryRead(string text, out object? value)
    {
        (bool isRight, value) = Read(text);
        return isRight;
    }
}
