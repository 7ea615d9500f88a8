using System.Text.Json;
using System.Text.Json.Serialization;

namespace Labs.Testing;

/// <summary>Saves the latest results of <c>dotnet test</c> for a lab, so that <c>labs status</c> can show a student's progress without
/// running any test.</summary>
/// <remarks>
/// <para>Each part of the lab has its own file, such as <c>.labs/raft/test-A.json</c>. Students often run only a few tests at a time, so
/// results accumulate as long as the sources stay the same. For example:</para>
/// <list type="number">
/// <item>A student runs test X of part A, which fails, and then test Y, which passes. The file has both outcomes.</item>
/// <item>X passes in a rerun with fewer trials. The file keeps the failure, because the bug is still there.</item>
/// <item>The student edits the code and runs X. The file starts afresh, with only the new outcome of X.</item>
/// </list>
/// <para>The files are only a convenience. A file that can't be read or written counts as missing. Check the merging with
/// <c>RunOutputTests</c>, and that the files of earlier releases can still be read with <c>StoredEvidenceTests</c>.</para>
/// </remarks>
internal sealed partial class LastTestRuns(string root, string lab)
{
    private const string Schema = "labs-test/1";

    /// <summary>Merges the results of a run into the files of the parts in which it ran a scenario.</summary>
    /// <param name="sources">Hashes of the student's code and of the lab's tests, as they were in this run.</param>
    /// <param name="scenarios">All scenarios of the lab, including those that didn't run.</param>
    /// <param name="missingLabs">The earlier lab whose unwritten code a scenario needs, if it needs any.</param>
    /// <param name="isSeedChosen">Whether the student set a base seed, instead of using the lab's default.</param>
    public void Save(
        TestedSources sources,
        IReadOnlyList<Scenario> scenarios,
        IReadOnlyDictionary<Scenario, TestOutcome> outcomes,
        IReadOnlyDictionary<Scenario, string?> missingLabs,
        bool isSeedChosen)
    {
        string[] requiredParts = [.. scenarios.Where(scenario => scenario.Points > 0).Select(scenario => scenario.Part).Distinct()];
        foreach (var part in outcomes.Where(pair => pair.Value != TestOutcome.NotRun).GroupBy(pair => pair.Key.Part))
        {
            var earlier = Find(part.Key) is { } found && sources.AreSameAs(found.Sources) ? found : null;
            var (known, knownLabs) = (earlier?.Outcomes ?? [], earlier?.MissingLabs ?? []);
            foreach (var (scenario, outcome) in part)
            {
                // A scenario without a stored outcome gets the enum's default value, which must be NotRun.
                if (IsWeakerEvidence(outcome, known.GetValueOrDefault(scenario.Name), isSeedChosen))
                    continue;
                known[scenario.Name] = outcome;
                knownLabs.Remove(scenario.Name);
                if (missingLabs.GetValueOrDefault(scenario) is { } missing)
                    knownLabs[scenario.Name] = missing;
            }

            var run = new LastTestRun(Schema, sources, scenarios.Count(scenario => scenario.Part == part.Key), known, requiredParts)
            {
                MissingLabs = knownLabs.Count == 0 ? null : knownLabs,
            };
            IgnoreFileErrors(() => AtomicFile.Write(PathOf(part.Key), JsonSerializer.Serialize(run, TestRunJson.Default.LastTestRun)));
        }
    }

    /// <summary>Removes the results of a part, because another command has newer ones.</summary>
    public void Forget(string part) => IgnoreFileErrors(() => File.Delete(PathOf(part)));

    /// <summary>Reads the results of a part; returns null if there is no usable file.</summary>
    public LastTestRun? Find(string part)
    {
        LastTestRun? run = null;
        if (File.Exists(PathOf(part)))
            IgnoreFileErrors(() => run = JsonSerializer.Deserialize(File.ReadAllText(PathOf(part)), TestRunJson.Default.LastTestRun));
        return run is { Schema: Schema } ? run : null;
    }

    // Whether a new outcome says less than the known outcome for the same sources, and so must not replace it.
    private static bool IsWeakerEvidence(TestOutcome outcome, TestOutcome known, bool isSeedChosen) => outcome switch
    {
        // A pass of only a few trials adds nothing to any earlier result.
        TestOutcome.PassedFewTrials => known != TestOutcome.NotRun,
        // Another seed runs other trials, so its pass doesn't disprove a failure. Unwritten is a failure because code is still missing.
        TestOutcome.Passed => isSeedChosen && known is TestOutcome.Failed or TestOutcome.Unwritten,
        _ => false,
    };

    private static void IgnoreFileErrors(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            // The file counts as missing. The student still sees the results in the test output.
        }
    }

    private string PathOf(string part) => Path.Combine(root, ".labs", lab, $"test-{part}.json");

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        UseStringEnumConverter = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(LastTestRun))]
    private sealed partial class TestRunJson : JsonSerializerContext;
}

/// <summary>The content of one part's file.</summary>
/// <remarks>Renaming a property changes the file format. Files with another <c>Schema</c> count as missing.</remarks>
/// <param name="Scenarios">The total number of scenarios in the part, whether they ran or not.</param>
/// <param name="Outcomes">The outcomes of the scenarios that ran, by name.</param>
/// <param name="RequiredParts">The lab's parts that give points. They are stored because a reader would otherwise have to load the
/// suite.</param>
internal sealed record LastTestRun(
    string Schema, TestedSources Sources, int Scenarios, Dictionary<string, TestOutcome> Outcomes, IReadOnlyList<string> RequiredParts)
{
    /// <summary>By the name of an unwritten scenario, the earlier lab to which its missing code belongs; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? MissingLabs { get; init; }

    /// <summary>Whether a scenario was run, and has not passed.</summary>
    public bool HasFailed(string scenario) => Outcomes.GetValueOrDefault(scenario) is TestOutcome.Failed or TestOutcome.Unwritten;
}
