using System.Text.Json;
using System.Text.Json.Serialization;

namespace Labs.Testing;

/// <summary>The results of <c>dotnet test</c> in each part of a lab, as files <c>.labs/LAB/test-A.json</c>.</summary>
/// <remarks>A file that can't be read or written counts as missing.</remarks>
internal sealed partial class LastTestRuns(string root, string lab)
{
    private const string Schema = "labs-test/1";

    /// <summary>Stores the results of a run. Runs of the same sources add up, so that a single test doesn't replace a whole part.</summary>
    public void Keep(
        TestedSources sources, IReadOnlyList<Scenario> scenarios, IReadOnlyDictionary<Scenario, TestOutcome> outcomes, bool isSeedChosen)
    {
        string[] required = [.. scenarios.Where(scenario => scenario.Points > 0).Select(scenario => scenario.Part).Distinct()];
        foreach (var part in outcomes.Where(pair => pair.Value != TestOutcome.NotRun).GroupBy(pair => pair.Key.Part))
        {
            var earlier = Find(part.Key);
            var known = earlier is not null && sources.AreSameAs(earlier.Sources) ? earlier.Outcomes : [];
            foreach (var (scenario, outcome) in part)
            {
                if (!SaysLess(outcome, known.GetValueOrDefault(scenario.Name), isSeedChosen))
                    known[scenario.Name] = outcome;
            }

            var run = new LastTestRun(Schema, sources, scenarios.Count(scenario => scenario.Part == part.Key), known, required);
            Try(() => WholeFile.Write(PathOf(part.Key), JsonSerializer.Serialize(run, TestRunJson.Default.LastTestRun)));
        }
    }

    /// <summary>Removes the results of a part, because another command has newer ones.</summary>
    public void Forget(string part) => Try(() => File.Delete(PathOf(part)));

    public LastTestRun? Find(string part)
    {
        LastTestRun? run = null;
        if (File.Exists(PathOf(part)))
            Try(() => run = JsonSerializer.Deserialize(File.ReadAllText(PathOf(part)), TestRunJson.Default.LastTestRun));
        return run is { Schema: Schema } ? run : null;
    }

    // A few trials say nothing new about a scenario of which more is known. Those of another seed don't disprove a failure.
    private static bool SaysLess(TestOutcome outcome, TestOutcome known, bool isSeedChosen) => outcome switch
    {
        TestOutcome.PassedFewTrials => known != TestOutcome.NotRun,
        TestOutcome.Passed => isSeedChosen && known is TestOutcome.Failed or TestOutcome.Unwritten,
        _ => false,
    };

    private static void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            // The run has printed its results, which is what the student asked for.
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

/// <summary>The stored results of one part.</summary>
/// <param name="Scenarios">The number of all scenarios of the part.</param>
/// <param name="Outcomes">The outcomes of those that were run, by name.</param>
/// <param name="RequiredParts">The lab's parts that give points, which only its suite knows.</param>
internal sealed record LastTestRun(
    string Schema, TestedSources Sources, int Scenarios, Dictionary<string, TestOutcome> Outcomes, IReadOnlyList<string> RequiredParts)
{
    /// <summary>Whether a scenario was run, and has not passed.</summary>
    public bool HasFailed(string scenario) => Outcomes.GetValueOrDefault(scenario) is TestOutcome.Failed or TestOutcome.Unwritten;
}
