namespace Labs.Testing;

/// <summary>The untyped view of a <see cref="StepWord{T}"/>, so that one step can have parameters of different types.</summary>
/// <remarks>A <i>search</i> is a test with random steps. It saves them in a <i>plan</i>, as sentences such as <c>crash raft/1 for 250
/// ms</c>. A <i>word</i> is one parameter of such a sentence. It formats, parses and generates that parameter's values.</remarks>
internal interface IStepParameter
{
    /// <summary>The placeholder that stands for the word in the list of all steps, such as <c>NODE</c>.</summary>
    string Name { get; }

    /// <summary>Describes the valid texts, to complete an error message that ends with "write ...".</summary>
    string Expected { get; }

    /// <summary>Some valid texts; may be empty.</summary>
    IEnumerable<string> Examples { get; }

    /// <summary>Whether the values contain strings that <see cref="ChangeTexts"/> can replace.</summary>
    bool HasTexts { get; }

    /// <summary>Whether the value is a key. An operation that has keys touches only the state that belongs to them.</summary>
    bool IsKey { get; }

    /// <summary>Whether the word stands for the number of the client that calls an operation.</summary>
    bool IsCaller { get; }

    /// <summary>All possible values; null if they can't be listed.</summary>
    IReadOnlyList<object?>? Values { get; }

    /// <summary>The operation from whose earlier results the values come; null for an ordinary word, whose value a plan states
    /// literally.</summary>
    ResultSource? Source { get; }

    Type Type { get; }

    /// <summary>Generates a random value; returns false if the word has neither a generator nor a valid example.</summary>
    bool TryDraw(ArgumentGenerator dice, out object? value);

    /// <summary>Returns the value with a function applied to each string in it, for example to make the strings long.</summary>
    object? ChangeTexts(object? value, Func<string, string> change);

    /// <summary>Formats a value for a plan. <see cref="TryRead"/> must be able to parse the result.</summary>
    string Write(object? value);

    bool TryRead(string text, out object? value);
}

/// <summary>Says where to get an input that can't be made up, such as a version that an earlier get must have returned.</summary>
/// <param name="Operation">The name of the operation that returns such values.</param>
/// <param name="Take">Extracts the value from a result; returns null if the result has none.</param>
/// <param name="First">The value to use until some result has supplied one.</param>
internal sealed record ResultSource(string Operation, Func<object?, object?> Take, object? First);
