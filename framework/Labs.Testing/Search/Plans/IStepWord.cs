namespace Labs.Testing;

/// <summary>A <see cref="StepWord{T}"/> of any type.</summary>
internal interface IStepWord
{
    string Name { get; }

    string Expected { get; }

    IEnumerable<string> Examples { get; }

    string Write(object? value);

    bool TryRead(string text, out object? value);
}
