namespace Labs.Testing;

/// <summary>Makes an input that any operation or request accepts: the first example of each word.</summary>
internal static class ExampleInput
{
    public static object?[] For(IEnumerable<IStepWord> words) => [.. words.Select(ValueFor)];

    public static object? ValueFor(IStepWord word) =>
        word.Source is { } source ? source.First : word.Examples.Select(text => Read(word, text)).FirstOrDefault();

    private static object? Read(IStepWord word, string text) => word.TryRead(text, out object? value) ? value : null;
}
