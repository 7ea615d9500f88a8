namespace Labs.Testing;

/// <summary>Builds valid arguments for an operation or a request without random choices, for checks that just need some call.</summary>
/// <remarks>Each <see cref="IStepParameter"/> (a <i>word</i>) describes one parameter, and has example values in the form of
/// text.</remarks>
internal static class ExampleInput
{
    public static object?[] For(IEnumerable<IStepParameter> words) => [.. words.Select(ValueFor)];

    /// <summary>Returns the parameter's first example, or null if that is missing or invalid. A parameter that must come from an earlier
    /// result, such as a version, gets its declared initial value instead.</summary>
    public static object? ValueFor(IStepParameter word) =>
        word.Source is { } source ? source.First : word.Examples.Select(text => Read(word, text)).FirstOrDefault();

    private static object? Read(IStepParameter word, string text) => word.TryRead(text, out object? value) ? value : null;
}
