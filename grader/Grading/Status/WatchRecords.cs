using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Grader.Submissions;

namespace Labs.Grader.Grading;

/// <summary>What <c>watch</c> has found in each part of a lab since its last grade, as files <c>.labs/LAB/watch-A.json</c>.</summary>
/// <remarks>
/// <para>That file has the latest finding. But only a pass of all trials gives points, and the next save would wipe them out. So when a
/// later finding replaces such a pass, the pass moves to <c>watch-A.passed.json</c>, until all trials pass again.</para>
/// <para>A file that can't be read or written counts as missing.</para>
/// </remarks>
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
        var known = Find(part);
        if (outcome == WatchOutcome.OneTrial && IsOf(known, sourceHash)) return;
        if (outcome != WatchOutcome.OneTrial || TestedPart.Find(catalog, catalog.LabOf(lab), part) is { Change: not null })
            new Testing.LastTestRuns(catalog.Root, lab).Forget(part);
        var record = new WatchRecord(Schema, Release, sourceHash, outcome, scenario, points, Models);
        Try(() =>
        {
            OutputFile.CreateFolder(Path.GetDirectoryName(PathOf(part))!);
            if (known?.Outcome == WatchOutcome.AllTrials) File.Move(PathOf(part), PathOfEarlierPass(part), overwrite: true);
            OutputFile.Write(PathOf(part), stream => JsonSerializer.Serialize(stream, record, Json.Default.WatchRecord));
            if (outcome == WatchOutcome.AllTrials) File.Delete(PathOfEarlierPass(part));
        });
    }

    /// <summary>Removes the records of a part, because a grade says more.</summary>
    public void Forget(string part)
    {
        Try(() => File.Delete(PathOf(part)));
        Try(() => File.Delete(PathOfEarlierPass(part)));
    }

    /// <summary>Removes the record of a scenario's failure, because the scenario has passed.</summary>
    /// <remarks>With a filter, the rest of the part may never run, so no record of the whole part would replace the failure.</remarks>
    /// <param name="isQuick">Whether only one trial has passed, which doesn't disprove a failure of the same sources.</param>
    public void ForgetFailure(Testing.Scenario passed, string sourceHash, bool isQuick)
    {
        var known = Find(passed.Part);
        if (known?.Scenario == passed.Name && !(isQuick && IsOf(known, sourceHash))) Try(() => File.Delete(PathOf(passed.Part)));
    }

    /// <summary>Returns the latest record of a part; null if there is none.</summary>
    public WatchRecord? Find(string part) => Read(PathOf(part));

    /// <summary>Returns the last pass of all trials of a part, if a later finding has replaced it; otherwise null.</summary>
    public WatchRecord? FindEarlierPass(string part) => Read(PathOfEarlierPass(part));

    private static WatchRecord? Read(string path)
    {
        WatchRecord? record = null;
        if (File.Exists(path)) Try(() => record = JsonSerializer.Deserialize(InputFile.ReadText(path), Json.Default.WatchRecord));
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

    private bool IsOf(WatchRecord? record, string sourceHash) => (record?.SourceHash, record?.Release) == (sourceHash, Release);

    private string PathOf(string part) => Path.Combine(catalog.Root, ".labs", lab, $"watch-{part}.json");

    private string PathOfEarlierPass(string part) => Path.ChangeExtension(PathOf(part), ".passed.json");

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
