using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Saves reported trials in the repository's folder <c>.labs</c>, so that a debugger, which starts later in another process, runs
/// the very trial that the student has just read about.</summary>
/// <remarks>
/// <para>A typical session:</para>
/// <list type="number">
/// <item>A test fails. <see cref="Save"/> writes <c>LAB/SCENARIO.trial.json</c>. <see cref="MarkAsLatest"/> writes <c>start-here.json</c>,
/// which only points to that file, for commands that are given no scenario.</item>
/// <item>The student <i>shrinks</i> the trial to the faults that its failure needs. That goes into
/// <c>SCENARIO.shrunk.trial.json</c>.</item>
/// <item>The student debugs the scenario. <see cref="FindTrialToDebug"/> prefers the shrunk trial.</item>
/// <item>The scenario later fails in another trial. Saving that one replaces the first file, and deletes the stale shrunk file.</item>
/// </list>
/// <para>The files are only a convenience. A file that can't be read or written counts as missing, and must never prevent a report. Check a
/// change with <c>DebugTests</c>, and with <c>StoredStudentFilesTests</c>, which reads the files of earlier releases.</para>
/// </remarks>
internal sealed partial class ShownTrialStore(string root)
{
    // A file with any other schema counts as missing. Files of earlier releases must stay readable, so add an optional property instead of
    // raising a version.
    private const string TrialSchema = "labs-trial/1";
    private const string StartSchema = "labs-start/1";

    private readonly string _startPath = Path.Combine(root, ".labs", "start-here.json");

    /// <summary>Saves a trial for its scenario, so that a debugger can run it.</summary>
    /// <remarks>This leaves <c>start-here.json</c> alone. If that points to the replaced file, it now means the new trial, with the old
    /// event to stop at. If it points to a deleted file, <see cref="Last"/> returns null. <see cref="MarkAsLatest"/> mends both.</remarks>
    /// <returns>The given trial, or the equal trial that was kept in its place.</returns>
    public ShownTrial Save(ShownTrial trial)
    {
        var savedShrunk = Find(trial.Lab, trial.Scenario, isShrunk: true);
        bool isShrunk = trial.ShrunkFrom is not null;
        // Delete a shrunk trial that has nothing to do with the new trial, because a debugger would prefer it.
        if (!isShrunk && savedShrunk is not null && !IsOriginalOrReplay(savedShrunk, trial))
            IgnoreFileErrors(() => File.Delete(PathOf(trial.Lab, trial.Scenario, isShrunk: true)));
        // Picture is the path of the trial's HTML diagram. If the same trial is already saved with that path, don't lose it.
        if (!isShrunk && trial.Picture is null && FindSameRunWithPicture(trial, savedShrunk) is { } withPicture)
            return withPicture;
        Write(PathOf(trial.Lab, trial.Scenario, isShrunk), StoredTrial.Of(trial), Json.Default.StoredTrial);
        return trial;
    }

    /// <summary>Marks a trial that <see cref="Save"/> has saved as the latest one of all labs.</summary>
    /// <param name="stop">The number of the event before which a debugger stops; 0 for none.</param>
    public void MarkAsLatest(ShownTrial trial, int stop = 0)
    {
        Write(_startPath, new Start(StartSchema, trial.Lab, trial.Scenario, trial.ShrunkFrom is not null, stop), Json.Default.Start);
    }

    /// <summary>Returns the trial that was marked as the latest; null if there is none.</summary>
    public ShownTrial? Last() => ReadStart() is { } start ? Find(start.Lab, start.Scenario, start.IsShrunk) : null;

    /// <summary>Chooses the trial that a debugger runs for a scenario.</summary>
    /// <returns>The trial, and the number of the event before which to stop, or 0. Null if no trial was shown.</returns>
    public (ShownTrial Trial, int Stop)? FindTrialToDebug(string lab, string scenario)
    {
        // If the student has chosen an event to stop at, use the marked trial, even if there is a shrunk one. The event's number means
        // nothing in another trial.
        if (ReadStart() is { Stop: > 0 } start && (start.Lab, start.Scenario) == (lab, scenario) && Last() is { } last)
            return (last, start.Stop);
        return (Find(lab, scenario, isShrunk: true) ?? Find(lab, scenario, isShrunk: false)) is { } trial ? (trial, 0) : null;
    }

    // Whether "trial" is the original from which "shrunk" was made, or a replay of "shrunk" itself. A trace hash identifies a trial. Both
    // must also have used the same submission folder and the same stand-ins for earlier labs; edits to the sources are not detected.
    private static bool IsOriginalOrReplay(ShownTrial shrunk, ShownTrial trial) =>
        shrunk.UsesSameCodeAs(trial) && (shrunk.ShrunkFrom == trial.TraceHash || shrunk.TraceHash == trial.TraceHash);

    private static void Write<T>(string path, T value, JsonTypeInfo<T> type) =>
        IgnoreFileErrors(() => AtomicFile.Write(path, JsonSerializer.Serialize(value, type)));

    private static void IgnoreFileErrors(Action use)
    {
        try
        {
            use();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or FormatException)
        {
            // The file counts as missing. The student still gets the report.
        }
    }

    private ShownTrial? FindSameRunWithPicture(ShownTrial trial, ShownTrial? shrunk)
    {
        ShownTrial?[] saved = [shrunk, Find(trial.Lab, trial.Scenario, isShrunk: false)];
        return saved.FirstOrDefault(known =>
            known?.Picture is not null && known.TraceHash == trial.TraceHash && known.UsesSameCodeAs(trial));
    }

    private Start? ReadStart()
    {
        Start? start = null;
        if (File.Exists(_startPath))
            IgnoreFileErrors(() => start = JsonSerializer.Deserialize(File.ReadAllText(_startPath), Json.Default.Start));
        return start is { Schema: StartSchema } ? start : null;
    }

    private ShownTrial? Find(string lab, string scenario, bool isShrunk)
    {
        ShownTrial? trial = null;
        string path = PathOf(lab, scenario, isShrunk);
        if (File.Exists(path))
            IgnoreFileErrors(() => trial = ReadStored()?.Read(lab, scenario));
        return trial;

        StoredTrial? ReadStored() => JsonSerializer.Deserialize(File.ReadAllText(path), Json.Default.StoredTrial);
    }

    private string PathOf(string lab, string scenario, bool isShrunk) =>
        Path.Combine(root, ".labs", lab, $"{scenario}{(isShrunk ? ".shrunk" : "")}.trial.json");

    // These records define the JSON files, so renaming a property changes the format. A constructor parameter without a default value is
    // required, so give a new one a default, or existing files count as missing.

    // The content of start-here.json. Stop is the number of the event that the student has chosen to stop at, or 0.
    private sealed record Start(string Schema, string Lab, string Scenario, bool IsShrunk, int Stop);

    // Where a debugger stops for an event: the iteration of the event loop, the node (null for any), and the virtual time.
    private sealed record StoredStop(int Event, long Iteration, string? Node, long Ticks);

    // A ShownTrial without its lab and scenario, which are in the file's path. Seeds and hashes are hexadecimal strings.
    private sealed record StoredTrial(
        string Schema,
        // Whether the scenario is one of the student's own tests.
        bool IsMine,
        string Seed,
        int Servers,
        // Reseeds the nodes' random numbers; 0 keeps those of the seed.
        int Variation,
        // The faults, delays and generated steps that may happen (Schedule.Keys); null allows all of them.
        IReadOnlyList<string>? Deviations,
        string TraceHash,
        string? ShrunkFrom,
        string? Picture,
        // The highest event number, and where a debugger would stop for each event.
        int LastEvent,
        IReadOnlyList<StoredStop> Stops,
        // The earlier labs that a fake replaced.
        IReadOnlyList<string>? Models = null,
        // The number of events after which a stress test stopped adding load for a slow submission (ShownTrial.LoadCutoff).
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? SlowSince = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Submission = null,
        // The earlier labs that our reference solution replaced.
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? References = null)
    {
        public static StoredTrial Of(ShownTrial trial) => new(
            TrialSchema,
            trial.IsMine,
            Seeds.Format(trial.Attempt.Seed),
            trial.Attempt.Servers,
            trial.Attempt.Schedule.Variation,
            trial.Attempt.Schedule.Keys,
            Seeds.Format(trial.TraceHash),
            trial.ShrunkFrom is { } hash ? Seeds.Format(hash) : null,
            trial.Picture,
            trial.LastEvent,
            [.. trial.Stops.Select(stop => new StoredStop(stop.Event, stop.Point.Iteration, stop.Point.Node, stop.Point.At.Ticks))],
            trial.Models,
            trial.LoadCutoff,
            trial.Submission,
            trial.References is [] ? null : trial.References);

        public ShownTrial? Read(string lab, string scenario)
        {
            if (Schema != TrialSchema || Servers < 1)
                return null;
            var attempt = new Attempt(Seeds.Parse(Seed), Servers, new Schedule(Deviations, Variation));
            return new ShownTrial(lab, scenario, attempt, Seeds.Parse(TraceHash))
            {
                IsMine = IsMine,
                Models = Models ?? [],
                Submission = Submission,
                References = References ?? [],
                Picture = Picture,
                ShrunkFrom = ShrunkFrom is null ? null : Seeds.Parse(ShrunkFrom),
                LoadCutoff = SlowSince,
                LastEvent = LastEvent,
                Stops = [.. Stops.Select(stop => (stop.Event, new StopPoint(stop.Iteration, stop.Node, TimeSpan.FromTicks(stop.Ticks))))],
            };
        }
    }

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(Start))]
    [JsonSerializable(typeof(StoredTrial))]
    private sealed partial class Json : JsonSerializerContext;
}
