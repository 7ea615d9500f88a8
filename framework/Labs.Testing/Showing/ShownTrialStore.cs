using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Saves the trials that reports have shown in the repository's folder <c>.labs</c>, so that a debugger, which is started later in
/// another process, runs the very trial that the student has just read about.</summary>
/// <remarks>
/// <para>Each scenario has up to two files: the trial that was shown last, and a <i>shrunk</i> run of that trial, which has only the faults
/// that the failure needs. A debugger prefers the shrunk run. One more file, <c>start-here.json</c>, points to the most recent failure in
/// any lab.</para>
/// <para>The files are only a convenience. A file that can't be read or written counts as missing, and must never prevent a report.</para>
/// </remarks>
internal sealed partial class ShownTrialStore(string root)
{
    private const string TrialSchema = "labs-trial/1";
    private const string StartSchema = "labs-start/1";

    private readonly string _startPath = Path.Combine(root, ".labs", "start-here.json");

    /// <summary>Saves a trial for its scenario, so that a debugger can run it.</summary>
    /// <remarks>A saved shrunk run survives as long as reports show that run, or the run from which it was shrunk. Any other trial makes it
    /// stale, so it is deleted.</remarks>
    /// <returns>The record that is now saved. Usually this is the given trial. But a trial without a picture (HTML diagram) doesn't replace
    /// a saved record of the same run that has one, and that record is returned instead.</returns>
    public ShownTrial Save(ShownTrial trial)
    {
        var savedShrunk = Find(trial.Lab, trial.Scenario, isShrunk: true);
        bool isShrunk = trial.ShrunkFrom is not null;
        if (!isShrunk && savedShrunk is not null && !BelongsTo(savedShrunk, trial))
            IgnoreFileErrors(() => File.Delete(PathOf(trial.Lab, trial.Scenario, isShrunk: true)));
        if (!isShrunk && trial.Picture is null && SameRunWithPicture(trial, savedShrunk) is { } withPicture)
            return withPicture;
        Write(PathOf(trial.Lab, trial.Scenario, isShrunk), StoredTrial.Of(trial), Json.Default.StoredTrial);
        return trial;
    }

    /// <summary>Marks a trial that <see cref="Save"/> has saved as the most recent failure in any lab.</summary>
    /// <param name="stop">The number of the event before which a debugger stops; 0 for none.</param>
    public void MarkAsLatest(ShownTrial trial, int stop = 0)
    {
        Write(_startPath, new Start(StartSchema, trial.Lab, trial.Scenario, trial.ShrunkFrom is not null, stop), Json.Default.Start);
    }

    /// <summary>Returns the trial that was shown last, in any lab; null if there is none.</summary>
    public ShownTrial? Last() => ReadStart() is { } start ? Find(start.Lab, start.Scenario, start.IsShrunk) : null;

    /// <summary>Chooses the trial that a debugger runs for a scenario.</summary>
    /// <returns>The trial, and the number of the event before which to stop, or 0. Null if no trial was shown.</returns>
    public (ShownTrial Trial, int Stop)? FindTrialToDebug(string lab, string scenario)
    {
        // If the student has chosen an event to stop at, use the run that was shown last, even if there is a shrunk one. The event's number
        // means nothing in another run.
        if (ReadStart() is { Stop: > 0 } start && (start.Lab, start.Scenario) == (lab, scenario) && Last() is { } last)
            return (last, start.Stop);
        return (Find(lab, scenario, isShrunk: true) ?? Find(lab, scenario, isShrunk: false)) is { } trial ? (trial, 0) : null;
    }

    // Whether "trial" is the run from which "shrunk" was made, or a replay of the shrunk run itself. A trace hash identifies a run, and
    // ShrunkFrom is the original's hash. UsesSameCodeAs compares which submission and which versions of earlier labs ran, not the sources.
    private static bool BelongsTo(ShownTrial shrunk, ShownTrial trial) =>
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

    private ShownTrial? SameRunWithPicture(ShownTrial trial, ShownTrial? shrunk)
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

    // The content of start-here.json.
    private sealed record Start(string Schema, string Lab, string Scenario, bool IsShrunk, int Stop);

    // Where a debugger stops for an event: the iteration of the event loop, the node (null for any), and the virtual time.
    private sealed record StoredStop(int Event, long Iteration, string? Node, long Ticks);

    // A ShownTrial without its lab and scenario, which are in the file's path. Seeds and hashes are hexadecimal strings. Most properties
    // are named as in ShownTrial, except these:
    // - Deviations lists the faults, delays and steps that may happen in the run; null allows all of them.
    // - Variation reseeds the nodes' random numbers; 0 keeps those of the seed.
    // - SlowSince is ShownTrial.LoadCutoff.
    private sealed record StoredTrial(
        string Schema,
        bool IsMine,
        string Seed,
        int Servers,
        int Variation,
        IReadOnlyList<string>? Deviations,
        string TraceHash,
        string? ShrunkFrom,
        string? Picture,
        int LastEvent,
        IReadOnlyList<StoredStop> Stops,
        IReadOnlyList<string>? Models = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? SlowSince = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Submission = null,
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
