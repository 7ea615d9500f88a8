using System.Globalization;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>One machine's share of the scenarios or submissions to grade, as selected by <c>--shard I/N</c>.</summary>
/// <remarks>The items are assigned round-robin, so that all shards take about the same time. For example, shard 2/3 gets the 2nd, 5th and
/// 8th item. The machines don't communicate, so each must start from the same list in the same order.</remarks>
/// <param name="Number">The shard's number, from 1.</param>
internal sealed record Shard(int Number, int Count)
{
    private const int CountMax = 10_000;

    /// <summary>Parses <c>I/N</c>.</summary>
    /// <exception cref="FormatException">The text has another form.</exception>
    public static Shard Parse(string text) =>
        text.Split('/') is [var number, var count] && ParsePositive(number) is { } i && ParsePositive(count) is { } n
        && i <= n && n <= CountMax
            ? new Shard(i, n)
            : throw new FormatException($"'{text}' is not a shard; write I/N, such as 2/5 for the second of five");

    /// <summary>Selects the items of this shard.</summary>
    public IReadOnlyList<T> Of<T>(IReadOnlyList<T> all) => [.. all.Where((_, index) => index % Count == Number - 1)];

    /// <summary>Hashes the scenarios of all shards and their numbers of trials. Only shards with the same hash can be merged.</summary>
    /// <remarks>To reuse <see cref="SourceHash"/>, each scenario is passed as the name of an empty file.</remarks>
    /// <param name="trials">The value of <c>--trials</c>; null for each scenario's default.</param>
    public static string HashOf(IReadOnlyList<Scenario> scenarios, int? trials) => SourceHash.Of(
        scenarios.Select(scenario => new SourceFile($"{scenario.Name} {trials ?? scenario.Trials}", [])))[..16];

    /// <inheritdoc/>
    public override string ToString() => $"{Number}/{Count}";

    private static int? ParsePositive(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= 1 ? number : null;
}
