namespace Labs.Testing;

/// <summary>A <see cref="StepWord{T}"/> of any type.</summary>
internal interface IStepWord
{
    string Name { get; }

    string Expected { get; }

    IEnumerable<string> Examples { get; }

    bool HasTexts { get; }

    bool IsKey { get; }

    /// <summary>Whether the word stands for the number of the client that calls an operation.</summary>
    bool IsCaller { get; }

    /// <summary>All values; null if they can't be listed.</summary>
    IReadOnlyList<object?>? Values { get; }

    /// <summary>The earlier results that the word stands for; null if a plan states its value.</summary>
    ResultSource? Source { get; }

    Type Type { get; }

    /// <summary>Draws a value; returns false if the word has none that it could draw.</summary>
    bool TryDraw(WordDice dice, out object? value);

    object? ChangeTexts(object? value, Func<string, string> change);

    string Write(object? value);

    bool TryRead(string text, out object? value);
}

/// <summary>The results of an operation, from which a word gets its values.</summary>
/// <param name="Operation">The operation's name.</param>
/// <param name="Take">Returns the value in a result; null if it has none.</param>
/// <param name="First">The value until a result has had one.</param>
internal sealed record ResultSource(string Operation, Func<object?, object?> Take, object? First);
