using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Grader.Submissions;

namespace Labs.Grader.Grading;

/// <summary>What <c>watch</c> has found in each part of a lab since its last grade, as files <c>.labs/LAB/watch-A.json</c>.</summary>
/// <remarks>A file that can't be read or written counts as missing.</remarks>
internal sealed partial class WatchRecords(LabCatalog catalog, string lab)
{
    private const string Schema = "labs-watch/1";

    /// <summary>The releases of Labs and of the course, which decide the scenarios and their points.</summary>
    public string Release => field ??= $"{Testing.Release.Current} {CourseRelease.Of(catalog.Root)}".TrimEnd();

    /// <summary>The lower labs that models replace in the records to store.</summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>Stores a record. One trial says nothing new about sources for which more is known.</summary>
    public void Keep(string part, string sourceHash, WatchOutcome outcome, string scenario = "", int points = 0)
    {
        if (outcome == WatchOutcome.OneTrial && Find(part) is { } known && (known.SourceHash, known.Release) == (sourceHash, Release))
            return;
        if (outcome != WatchOutcome.OneTrial || TestedPart.Find(catalog, catalog.LabOf(lab), part) is { Change: not null })
            new Testing.LastTestRuns(catalog.Root, lab).Forget(part);
        var record = new WatchRecord(Schema, Release, sourceHash, outcome, scenario, points, Models);
        Try(() =>
        {
            OutputFile.CreateFolder(Path.GetDirectoryName(PathOf(part))!);
            OutputFile.Write(PathOf(part), stream => JsonSerializer.Serialize(stream, record, Json.Default.WatchRecord));
        });
    }

    /// <summary>Removes the record of a part, because a grade says more.</summary>
    public void Forget(string part) => Try(() => File.Delete(PathOf(part)));

    /// <summary>Returns the record of a part; null if there is none.</summary>
    public WatchRecord? Find(string part)
    {
        WatchRecord? record = null;
        if (File.Exists(PathOf(part)))
            Try(() => record = JsonSerializer.Deserialize(InputFile.ReadText(PathOf(part)), Json.Default.WatchRecord));
        return record is { Schema: Schema } ? record : null;
    }

    private static void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception error) when (error is InputException or IOException or UnauthorizedAccessException or JsonException)
        {
            // The screen has shown the result, which is what the student asked for.
        }
    }

    private string PathOf(string part) => Path.Combine(catalog.Root, ".labs", lab, $"watch-{part}.json");

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        UseStringEnumConverter = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(WatchRecord))]
    private sealed partial class Json : JsonSerializerContext;
}

/// <summary>The last thing that <c>watch</c> has found in a part.</summary>
/// <param name="Release">The releases of Labs and of the course.</param>
/// <param name="SourceHash">The hash of the student's files.</param>
/// <param name="Scenario">The scenario that failed; empty if none did.</param>
/// <param name="Points">The part's points if all trials have passed; otherwise 0.</param>
/// <param name="Models">The lower labs that models replaced; null for those of the course.</param>
internal sealed record WatchRecord(
    string Schema,
    string Release,
    string SourceHash,
    WatchOutcome Outcome,
    string Scenario,
    int Points,
    IReadOnlyList<string>? Models = null);

/// <summary>The results that <c>watch</c> can find in a part.</summary>
internal enum WatchOutcome
{
    /// <summary>A scenario needs code that is not written yet.</summary>
    Unwritten,

    /// <summary>A scenario has failed.</summary>
    Failed,

    /// <summary>One trial of each scenario has passed.</summary>
    OneTrial,

    /// <summary>All trials of a grade have passed.</summary>
    AllTrials,
}
