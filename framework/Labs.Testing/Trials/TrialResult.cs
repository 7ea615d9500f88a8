using System.Text.Json.Serialization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The result of one trial.</summary>
/// <param name="Run">The run, with its failure, figures and trace.</param>
/// <param name="Console">The submission's console output, up to 64 KiB.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TrialResult(ulong Seed, Verdict Verdict, RunResult Run, string Console = "")
{
    /// <summary>The reason why the trial was not checked; <see langword="null"/> if it was.</summary>
    public UncheckedCause? UncheckedCause { get; init; }

    /// <summary>The group whose nodes a report calls servers, even if untraced; empty if there are several, null if unknown.</summary>
    [JsonInclude]
    internal string? ServerGroup { get; init; }

    /// <summary>The run's announcements, for a worker's answer. A serializer skips the run's own member, because it is internal.</summary>
    [JsonInclude]
    internal IReadOnlyList<Announcement> Announcements { get => Run.Announcements; init => Run = Run with { Announcements = value }; }

    /// <summary>The run's final values, for the same purpose.</summary>
    [JsonInclude]
    internal IReadOnlyList<FinalValue> FinalValues { get => Run.FinalValues; init => Run = Run with { FinalValues = value }; }

    /// <summary>The content of the long texts in the run's fields, for the same purpose.</summary>
    [JsonInclude]
    internal IReadOnlyList<TextEdit> TextEdits
    {
        get => Run.Fields?.TextEdits ?? [];
        init => Run = Run with { Fields = Run.Fields is { } log ? log with { TextEdits = value } : null };
    }

    /// <summary>Whether the trial failed because the submission lacks code that the scenario needs.</summary>
    public bool IsUnwritten() => Run.Failure?.Violation.IsUnwritten() == true;

    /// <summary>Whether the trial was large, and stopped before it was checked.</summary>
    public bool HasEndedEarly() => Verdict != Verdict.Failed && Run.Search is { EarlyEnd: not EarlyEnd.None };

    /// <summary>Creates the result of a trial that failed without a complete run, and so has no figures and no events.</summary>
    public static TrialResult WithoutRun(ulong seed, Failure failure) =>
        new(seed, Verdict.Failed, new RunResult(failure, null, TimeSpan.Zero, 0, 0, 0, 0, [], []));
}
