using System.Text;
using System.Text.Json;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The result file of an earlier grading, to compare with a new one.</summary>
/// <remarks>
/// <para>Its <i>receipt</i> says what was graded: the lab, the hashes of suite and submission, the release, and the models.</para>
/// <para>A scenario can have fewer trials than planned for two reasons. It is <i>abandoned</i> after three costly trials. Or, in a
/// student's own grade, it has <i>ended early</i> because its points were lost. <see cref="ScenarioProgress"/> calls both an early
/// end.</para>
/// </remarks>
internal sealed class SavedResult
{
    // The members that may differ in a correct repetition, at any depth of the file.
    private static readonly string[] Ignored =
    [
        // They depend on when, where and how the grade ran.
        "wallSeconds", "walls", "submission", "replay", "commit", "handedInAt", "courseRelease",
        // They only describe a failure. The trace hash covers its time, which earlier releases didn't store.
        "reason", "unwritten", "evidence", "atSeconds",
        // Of a shard, only the scenarios are repeated.
        "shard", "shardOf", "hiddenPoints", "coverage",
    ];

    // A file's words for the kinds of failure that ScenarioProgress.IsCostly accepts.
    private static readonly string[] Costly = ["busy-loop", "hang", "memory", "worker"];

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };
    private static readonly string[] Receipt = ["lab", "submissionHash", "suiteHash", "framework", "models"];

    private readonly string _path;
    private readonly JsonElement _root;

    private SavedResult(string path, JsonElement root, LabResult result) => (_path, _root, Result) = (path, root, result);

    /// <summary>The file's content.</summary>
    public LabResult Result { get; }

    /// <summary>Reads a result file.</summary>
    /// <exception cref="InputException">The file is not a result.</exception>
    public static SavedResult Read(UserPath path)
    {
        try
        {
            // An editor or PowerShell may have saved the file in another encoding.
            byte[] content = Encoding.UTF8.GetBytes(InputFile.ReadText(path));
            var result = ResultReader.Read(content);
            var kept = new SavedResult(path.Shown, JsonElement.Parse(content, Strict), result);
            if (kept.Result.Refusal is not null)
                throw new InputException($"{path} has no trials to repeat, because the submission was not run; see labs check");
            if (kept.Result.Tests.CountBy(test => test.Name).FirstOrDefault(name => name.Value > 1) is { Key: { } twice })
                throw new JsonException($"{PlainText.Line(twice, most: 100)} occurs more than once");
            return kept;
        }
        catch (FormatException error)
        {
            throw new InputException($"{path} is {error.Message}");
        }
        catch (JsonException error)
        {
            throw new InputException($"{path} is not a result of the schema {ResultFile.Schema}: {error.Message}");
        }
    }

    /// <summary>Infers the first grading's <c>--trials</c>, which a file doesn't store; null if it had the numbers in
    /// <c>lab.json</c>.</summary>
    /// <remarks>Only a scenario that ran all its trials shows that number. So this tries three sets of scenarios, which leave out those
    /// that may have stopped sooner, and takes the first set that agrees. For example, if two scenarios passed 20 trials each, and a third
    /// failed and has 7, the answer is 20, unless the lab gives both 20.</remarks>
    /// <exception cref="InputException">The numbers are neither equal nor those of the lab.</exception>
    public int? Trials(IReadOnlyList<Scenario> scenarios)
    {
        IEnumerable<(TestResult Stored, Scenario Scenario)> pairs = Result.Tests.Zip(scenarios);
        // A plan always has one trial.
        var notAbandoned = pairs.Where(pair => pair.Scenario.Plan is null && !IsAbandoned(pair.Stored)).ToList();
        // The file has only the first failures, so a scenario with that many may have been abandoned, too.
        var surelyNotAbandoned = notAbandoned.Where(pair => pair.Stored.Failures.Count < TestResult.FailuresMax).ToList();
        // In a student's own grade, any scenario that failed may have ended early.
        var notFailed = notAbandoned.Where(pair => pair.Stored.Verdict != TestVerdict.Failed).ToList();
        foreach (var tests in new[] { notAbandoned, surelyNotAbandoned, notFailed })
        {
            if (tests.All(pair => StatedTrials(pair.Stored) == pair.Scenario.Trials)) return null;
            int[] counts = [.. tests.Select(pair => StatedTrials(pair.Stored)).Distinct()];
            if (counts is [> 0 and var trials] && notAbandoned.TrueForAll(pair => StatedTrials(pair.Stored) <= trials)) return trials;
        }

        throw new InputException($"{_path} can't be repeated: its numbers of trials differ from the lab's");
    }

    /// <summary>Whether a scenario had fewer trials than planned only because its points were lost.</summary>
    public static bool HasEndedEarly(TestResult test, int planned) =>
        test.Verdict == TestVerdict.Failed && test.Trials < planned && !IsAbandoned(test);

    /// <summary>Whether the file says that a scenario has ended early, both by its counts and by its number of trials.</summary>
    public bool StatesEarlyEnd(TestResult test, int planned) => HasEndedEarly(test, planned) && StatedTrials(test) < planned;

    /// <summary>Lists the differences in the receipt.</summary>
    /// <remarks>If there are any, repeating the trials is pointless.</remarks>
    public IReadOnlyList<Difference> ProvenanceDifferences(LabResult now) =>
        [.. Differences(now).Where(found => Receipt.Contains(found.Member))];

    /// <summary>Lists the differences from another result; none if the grades are the same.</summary>
    public IReadOnlyList<Difference> Differences(LabResult now)
    {
        using var stream = new MemoryStream();
        ResultFile.Write(stream, now);
        var root = JsonElement.Parse(stream.ToArray());
        return [.. ComparedNames(_root, root).SelectMany(name => DifferencesIn(name, Member(_root, name), Member(root, name)))];
    }

    private IEnumerable<Difference> DifferencesIn(string member, JsonElement kept, JsonElement now)
    {
        if (member != Difference.Tests || kept.GetArrayLength() != now.GetArrayLength())
            return Compare(member, kept, now).Select(line => new Difference(member, line));

        return Result.Tests.SelectMany((test, i) => Compare($"{member}[{i}]", kept[i], now[i])
            .Select(line => new Difference(member, $"{line} ({PlainText.Line(test.Name)})") { Scenario = test.Name }));
    }

    private static IEnumerable<string> Compare(string at, JsonElement kept, JsonElement now)
    {
        if (kept.ValueKind == JsonValueKind.Object && now.ValueKind == JsonValueKind.Object)
            return ComparedNames(kept, now).SelectMany(name => Compare($"{at}.{name}", Member(kept, name), Member(now, name)));

        if (kept.ValueKind == JsonValueKind.Array && now.ValueKind == JsonValueKind.Array && kept.GetArrayLength() == now.GetArrayLength())
            return kept.EnumerateArray().Zip(now.EnumerateArray())
                .SelectMany((items, i) => Compare($"{at}[{i}]", items.First, items.Second));
        return kept.ValueKind == now.ValueKind && JsonElement.DeepEquals(kept, now) ? [] : [$"{at}: {Short(kept)} in the file, {Short(now)} now"];
    }

    // Reads the member "trials". TestResult.Trials is the sum of the counts, so a forged count would also change the number of trials to
    // repeat.
    private int StatedTrials(TestResult test) => _root.GetProperty("tests").EnumerateArray()
        .First(stated => stated.GetProperty("name").ValueEquals(test.Name)).GetProperty("trials").GetInt32();

    private static bool IsAbandoned(TestResult test) =>
        test.Failures.Count(failure => Costly.Contains(failure.Kind)) >= ScenarioProgress.CostlyMax;

    private static IEnumerable<string> ComparedNames(JsonElement kept, JsonElement now) =>
        kept.EnumerateObject().Concat(now.EnumerateObject()).Select(member => member.Name).Except(Ignored);

    private static JsonElement Member(JsonElement element, string name) => element.TryGetProperty(name, out var value) ? value : default;

    private static string Short(JsonElement value) => value.ValueKind switch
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
    /// <summary>The member with the scenarios' results.</summary>
    public const string Tests = "tests";

    /// <summary>The name of the scenario that the value belongs to, as in the file; null if there is none.</summary>
    public string? Scenario { get; init; }
}
