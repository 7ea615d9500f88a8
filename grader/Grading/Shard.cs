using System.Globalization;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>One machine's share of some work that is split evenly among several machines.</summary>
/// <remarks>The items are dealt out in turn, so that all shards take about the same time.</remarks>
/// <param name="Number">The shard's number, from 1.</param>
internal sealed record Shard(int Number, int Count)
{
    private const int CountMax = 10_000;

    /// <summary>Parses <c>I/N</c>.</summary>
    /// <exception cref="FormatException">The text has another form.</exception>
    public static Shard Parse(string text) =>
        text.Split('/') is [var number, var count] && Positive(number) is { } i && Positive(count) is { } n && i <= n && n <= CountMax
            ? new Shard(i, n)
            : throw new FormatException($"'{text}' is not a shard; write I/N, such as 2/5 for the second of five");

    /// <summary>Selects the items of this shard.</summary>
    public IReadOnlyList<T> Of<T>(IReadOnlyList<T> all) => [.. all.Where((_, index) => index % Count == Number - 1)];

    /// <summary>Hashes all scenarios and their numbers of trials.</summary>
    /// <remarks>Only shards with the same hash can be merged.</remarks>
    public static string HashOf(IReadOnlyList<Scenario> scenarios, int? trials) => SourceHash.Of(
        scenarios.Select(scenario => new SourceFile($"{scenario.Name} {trials ?? scenario.Trials}", [])))[..16];

    /// <inheritdoc/>
    public override string ToString() => $"{Number}/{Count}";

    private static int? Positive(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= 1 ? number : null;
}
