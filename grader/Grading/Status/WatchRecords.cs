using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Grader.Submissions;

namespace Labs.Grader.Grading;

/// <summary>Stores what <c>labs watch</c> has found in each part of a lab since its last grade, so that <c>labs status</c> can show
/// it.</summary>
/// <remarks>
/// <para>Whenever the student saves a file, <c>watch</c> runs one trial of each scenario, and then all trials of a grade. The latest result
/// of part A is in <c>.labs/LAB/watch-A.json</c>.</para>
/// <para>Only a pass of all trials gives points, and these must survive the next edit. So when a later result replaces such a pass, the
/// pass moves to <c>watch-A.passed.json</c>, and stays there until all trials pass again.</para>
/// <para>A file that can't be read or written counts as missing.</para>
/// </remarks>
internal sealed partial class WatchRecords(LabCatalog catalog, string lab)
{
    private const string Schema = "labs-watch/1";

    /// <summary>The releases of Labs and of the course, which decide the scenarios and their points.</summary>
    public string Release => field ??= $"{Testing.Release.Current} {CourseRelease.Of(catalog.Root)}".TrimEnd();

    /// <summary>The earlier labs that are replaced by models (fakes), to be stored in new records; null for the course's default.</summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>Stores the latest result of a part. <see cref="WatchRecord"/> describes the parameters.</summary>
    public void Store(string part, string sourceHash, WatchOutcome outcome, string scenario = "", int points = 0, string? missingLab = null)
    {
        var previous = Find(part);
        // A pass of one trial must not replace a record of the same sources, which may be a pass of all trials or a rare failure.
        if (outcome == WatchOutcome.OneTrial && HasSameSourcesAndRelease(previous, sourceHash)) return;
        // labs status treats a stored result of dotnet test as the latest, so delete that result. But after a pass of just one trial,
        // delete it only if the sources or the lab have changed since (Change is not null).
        if (outcome != WatchOutcome.OneTrial || TestedPart.Find(catalog, catalog.LabOf(lab), part) is { Change: not null })
            new Testing.LastTestRuns(catalog.Root, lab).Forget(part);
        var record = new WatchRecord(Schema, Release, sourceHash, outcome, scenario, points, Models, missingLab);
        IgnoreFileErrors(() =>
        {
            OutputFile.CreateFolder(Path.GetDirectoryName(PathOf(part))!);
            if (previous?.Outcome == WatchOutcome.AllTrials) File.Move(PathOf(part), PathOfEarlierPass(part), overwrite: true);
            OutputFile.Write(PathOf(part), stream => JsonSerializer.Serialize(stream, record, Json.Default.WatchRecord));
            if (outcome == WatchOutcome.AllTrials) File.Delete(PathOfEarlierPass(part));
        });
    }

    /// <summary>Removes the records of a part, once a grade has superseded them.</summary>
    public void Forget(string part)
    {
        IgnoreFileErrors(() => File.Delete(PathOf(part)));
        IgnoreFileErrors(() => File.Delete(PathOfEarlierPass(part)));
    }

    /// <summary>Removes a part's record if it is a failure of the scenario that has just passed.</summary>
    /// <remarks>If the student watches only some scenarios, the rest of the part may never run, and no new record would replace the
    /// failure.</remarks>
    /// <param name="isQuick">Whether only one trial has passed, which doesn't disprove a failure of the same sources.</param>
    public void ForgetFailure(Testing.Scenario passed, string sourceHash, bool isQuick)
    {
        var previous = Find(passed.Part);
        if (previous?.Scenario == passed.Name && !(isQuick && HasSameSourcesAndRelease(previous, sourceHash)))
            IgnoreFileErrors(() => File.Delete(PathOf(passed.Part)));
    }

    /// <summary>Returns the latest record of a part; null if there is none.</summary>
    public WatchRecord? Find(string part) => Read(PathOf(part));

    /// <summary>Returns the last pass of all trials of a part, if a later result has replaced it; otherwise null.</summary>
    public WatchRecord? FindEarlierPass(string part) => Read(PathOfEarlierPass(part));

    private static WatchRecord? Read(string path)
    {
        WatchRecord? record = null;
        if (File.Exists(path))
            IgnoreFileErrors(() => record = JsonSerializer.Deserialize(InputFile.ReadText(path), Json.Default.WatchRecord));
        return record is { Schema: Schema } ? record : null;
    }

    private static void IgnoreFileErrors(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error) when (error is InputException or IOException or UnauthorizedAccessException or JsonException)
        {
            // The records are only a convenience: watch has already shown the result on the screen.
        }
    }

    private bool HasSameSourcesAndRelease(WatchRecord? record, string sourceHash) =>
        (record?.SourceHash, record?.Release) == (sourceHash, Release);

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

/// <summary>One result of <c>watch</c> for a part, as it is stored in JSON.</summary>
/// <param name="Schema">The version of the file format. A file with another version is ignored.</param>
/// <param name="Release">The releases of Labs and of the course.</param>
/// <param name="SourceHash">The hash of the student's files.</param>
/// <param name="Scenario">The scenario that failed; empty if none did.</param>
/// <param name="Points">The part's points if all trials have passed; otherwise 0.</param>
/// <param name="Models">The earlier labs that were replaced by models; null for the course's default.</param>
/// <param name="MissingLab">The earlier lab to which the unwritten code belongs; null if there is none.</param>
internal sealed record WatchRecord(
    string Schema,
    string Release,
    string SourceHash,
    WatchOutcome Outcome,
    string Scenario,
    int Points,
    IReadOnlyList<string>? Models = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? MissingLab = null);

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
