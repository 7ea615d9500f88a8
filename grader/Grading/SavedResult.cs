using System.Text;
using System.Text.Json;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The result file of an earlier grading, to compare with a new one.</summary>
/// <remarks>Its receipt lists what to repeat: the hashes of suite and submission, the framework's version, the seed, and the
/// trials.</remarks>
internal sealed class SavedResult
{
    private const int DifferencesMax = 20;

    // Fields that may differ in a correct repetition: times, names, the text of exceptions, the commit that only a clone has, and the
    // share, because only its scenarios are repeated.
    private static readonly string[] Ignored =
    [
        "wallSeconds", "walls", "submission", "replay", "reason", "shard", "shardOf", "commit", "handedInAt", "unwritten", "courseRelease",
    ];

    // A scenario is abandoned after some failures of these kinds, so its number of trials is smaller than planned.
    private static readonly string[] Costly = ["busy-loop", "hang", "memory", "worker"];

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };
    private static readonly string[] Receipt = ["lab", "submissionHash", "suiteHash", "framework"];

    private readonly string _path;
    private readonly JsonElement _root;

    private SavedResult(string path, JsonElement root, LabResult result) => (_path, _root, Result) = (path, root, result);

    /// <summary>The file's content.</summary>
    public LabResult Result { get; }

    private IEnumerable<JsonElement> Tests => _root.GetProperty("tests").EnumerateArray();

    /// <summary>Reads a result file.</summary>
    /// <exception cref="InputException">The file is not a result.</exception>
    public static SavedResult Read(UserPath path)
    {
        try
        {
            // An editor or PowerShell may have saved the file in another encoding.
            byte[] content = Encoding.UTF8.GetBytes(InputFile.ReadText(path));
            var result = ResultReader.Read(content);
            using var document = JsonDocument.Parse(content, Strict);
            var kept = new SavedResult(path.Shown, document.RootElement.Clone(), result);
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

    /// <summary>Returns the number of trials of each scenario; null if each had the number in <c>lab.json</c>.</summary>
    /// <exception cref="InputException">The numbers are neither equal nor those of the lab.</exception>
    public int? Trials(IReadOnlyList<Scenario> scenarios)
    {
        var complete = Tests.Zip(scenarios).Where(pair => !IsAbandoned(pair.First)).ToList();
        // The file has only the first failures, so a scenario with that many may have been abandoned, too.
        var certain = complete.Where(pair => pair.First.GetProperty("failures").GetArrayLength() < TestResult.FailuresMax).ToList();
        foreach (var tests in new[] { complete, certain })
        {
            if (tests.All(pair => TrialsOf(pair.First) == pair.Second.Trials)) return null;
            int[] run = [.. tests.Select(pair => TrialsOf(pair.First)).Distinct()];
            if (run is [> 0 and var trials]) return trials;
        }

        throw new InputException($"{_path} can't be repeated: its numbers of trials differ from the lab's");
    }

    /// <summary>Lists the differences in the receipt.</summary>
    /// <remarks>If there are any, repeating the trials is pointless.</remarks>
    public IReadOnlyList<string> ReceiptDifferences(LabResult now) =>
        [.. Compare(now).Where(line => Receipt.Contains(line.Split(':')[0]))];

    /// <summary>Lists the differences from another result, one per line; none if the grades are the same.</summary>
    public IReadOnlyList<string> Differences(LabResult now)
    {
        List<string> all = [.. Compare(now)];
        return all.Count <= DifferencesMax ? all : [.. all.Take(DifferencesMax), $"... and {all.Count - DifferencesMax} more"];
    }

    private IEnumerable<string> Compare(LabResult now)
    {
        using var stream = new MemoryStream();
        ResultFile.Write(stream, now);
        using var document = JsonDocument.Parse(stream.ToArray());
        return [.. Compare("", _root, document.RootElement)];
    }

    private static IEnumerable<string> Compare(string at, JsonElement kept, JsonElement now)
    {
        if (kept.ValueKind == JsonValueKind.Object && now.ValueKind == JsonValueKind.Object)
        {
            var names = Members(kept).Union(Members(now)).Except(Ignored);
            return names.SelectMany(name => Compare(Join(at, name), Member(kept, name), Member(now, name)));
        }

        if (kept.ValueKind == JsonValueKind.Array && now.ValueKind == JsonValueKind.Array && kept.GetArrayLength() == now.GetArrayLength())
            return kept.EnumerateArray().Zip(now.EnumerateArray()).SelectMany((pair, i) => Compare($"{at}[{i}]", pair.First, pair.Second));
        return kept.ValueKind == now.ValueKind && JsonElement.DeepEquals(kept, now) ? [] : [$"{at}: {Short(kept)} in the file, {Short(now)} now"];
    }

    private static bool IsAbandoned(JsonElement test) => test.GetProperty("failures").EnumerateArray()
        .Count(failure => Costly.Contains(failure.GetProperty("kind").GetString()!)) >= TrialQueue.CostlyMax;

    private static IEnumerable<string> Members(JsonElement element) => element.EnumerateObject().Select(member => member.Name);

    private static JsonElement Member(JsonElement element, string name) => element.TryGetProperty(name, out var value) ? value : default;

    private static string Short(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined => "nothing",
        JsonValueKind.Array => $"{value.GetArrayLength()} entries",
        JsonValueKind.Object => "an object",
        _ => PlainText.Line(value.GetRawText(), most: 100),
    };

    private static string Join(string at, string name) => at.Length == 0 ? name : $"{at}.{name}";

    private static int TrialsOf(JsonElement test) => test.GetProperty("trials").GetInt32();
}
