using System.Text.Json;
using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>Lists the values in which a stored result file differs from today's rerun, for <c>grade --verify</c>.</summary>
/// <remarks>Today's result is serialized, and the two are compared as JSON, so that no member can be forgotten. For example, a forged score
/// gives the line <c>tests[2].score: 10 in the file, 0 now</c>, followed by the scenario's name. If a new member can differ between two
/// correct grades, add it to <see cref="Ignored"/>.</remarks>
internal static class ResultComparison
{
    // The JSON members that may differ between two correct grades. They are skipped at any depth of the file.
    private static readonly string[] Ignored =
    [
        // These depend on when, where and how the grade ran. "walls" lists the protections of the sandbox.
        "wallSeconds", "walls", "submission", "replay", "commit", "handedInAt", "courseRelease",
        // These only describe a failure. "atSeconds" is its virtual time, which earlier releases didn't store. The failure's trace hash is
        // compared, and covers that time.
        "reason", "unwritten", "missingLab", "evidence", "atSeconds",
        // A shard is one machine's share of the scenarios. Its file is verified by an unsharded grade of just those scenarios.
        "shard", "shardOf", "hiddenPoints", "coverage",
    ];

    // The members that say what was graded. They are known before any trial has run. "suiteHash" identifies the lab's tests, "framework" is
    // the release of Labs, and "models" names the earlier labs that test doubles replaced.
    private static readonly string[] Provenance = ["lab", "submissionHash", "suiteHash", "framework", "models"];

    /// <summary>Lists only the differences in what was graded: the lab, the submission, the suite, the release and the models.</summary>
    public static IReadOnlyList<Difference> ProvenanceDifferences(SavedResult saved, LabResult now) =>
        [.. Differences(saved, now).Where(found => Provenance.Contains(found.Member))];

    /// <summary>Lists all differences; none if the grades are the same.</summary>
    public static IReadOnlyList<Difference> Differences(SavedResult saved, LabResult now)
    {
        using var stream = new MemoryStream();
        ResultFile.Write(stream, now);
        var nowJson = JsonElement.Parse(stream.ToArray());

        List<Difference> differences = [];
        foreach (string member in ComparedNames(saved.Json, nowJson))
        {
            var (stored, today) = (Member(saved.Json, member), Member(nowJson, member));
            // Scenarios are compared one by one, so that each difference can name its scenario.
            if (member == Difference.Tests && stored.GetArrayLength() == today.GetArrayLength())
                differences.AddRange(CompareScenarios(saved.Result.Tests, stored, today));
            else
                differences.AddRange(Compare(member, stored, today).Select(line => new Difference(member, line)));
        }

        return differences;
    }

    private static IEnumerable<Difference> CompareScenarios(IReadOnlyList<TestResult> tests, JsonElement stored, JsonElement now) =>
        tests.SelectMany((test, i) => Compare($"{Difference.Tests}[{i}]", stored[i], now[i])
            .Select(line => new Difference(Difference.Tests, $"{line} ({PlainText.Line(test.Name)})") { Scenario = test.Name }));

    // Returns a line for each value that differs. Arrays of different lengths count as one value.
    private static IEnumerable<string> Compare(string path, JsonElement stored, JsonElement now)
    {
        bool areOfSameKind = stored.ValueKind == now.ValueKind;
        if (areOfSameKind && stored.ValueKind == JsonValueKind.Object)
            return ComparedNames(stored, now).SelectMany(name => Compare($"{path}.{name}", Member(stored, name), Member(now, name)));

        if (areOfSameKind && stored.ValueKind == JsonValueKind.Array && stored.GetArrayLength() == now.GetArrayLength())
        {
            return stored.EnumerateArray().Zip(now.EnumerateArray())
                .SelectMany((items, i) => Compare($"{path}[{i}]", items.First, items.Second));
        }

        return areOfSameKind && JsonElement.DeepEquals(stored, now)
            ? []
            : [$"{path}: {Summarize(stored)} in the file, {Summarize(now)} now"];
    }

    // Except also removes duplicates, so a name that both objects have is returned only once.
    private static IEnumerable<string> ComparedNames(JsonElement stored, JsonElement now) =>
        stored.EnumerateObject().Concat(now.EnumerateObject()).Select(member => member.Name).Except(Ignored);

    // A missing member gives an element of the kind Undefined, which differs from every real value.
    private static JsonElement Member(JsonElement element, string name) => element.TryGetProperty(name, out var value) ? value : default;

    private static string Summarize(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined => "nothing",
        JsonValueKind.Array => $"{value.GetArrayLength()} entries",
        JsonValueKind.Object => "an object",
        _ => PlainText.Line(value.GetRawText(), most: 100),
    };
}

/// <summary>A value in which a result file differs from another grading.</summary>
/// <param name="Member">The member at the top of the file that contains the value.</param>
/// <param name="Line">The value's path and both values, for the user.</param>
internal sealed record Difference(string Member, string Line)
{
    public const string Tests = "tests";

    /// <summary>The name of the scenario that the value belongs to, as in the file; null if there is none.</summary>
    public string? Scenario { get; init; }
}
