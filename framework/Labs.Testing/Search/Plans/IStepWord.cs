namespace Labs.Testing;

/// <summary>A <see cref="StepWord{T}"/> of any type.</summary>
internal interface IStepWord
{
    string Name { get; }

    string Expected { get; }

    IEnumerable<string> Examples { get; }

    bool HasTexts { get; }

    object? ChangeTexts(object? value, Func<string, string> change);

    string Write(object? value);

    bool TryRead(string text, out object? value);
}
