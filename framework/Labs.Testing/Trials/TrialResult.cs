using System.Text.Json.Serialization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The result of one trial: its verdict, and the details that a report needs.</summary>
/// <remarks>The grader runs trials in child processes (<i>workers</i>), which send this record back as JSON. The serializer skips internal
/// members unless they have <c>[JsonInclude]</c>, so some internal members of <see cref="Run"/> are mirrored here. Without such a mirror, a
/// value silently fails to reach the grader.</remarks>
/// <param name="Run">The simulator's record of the run, with its failure, statistics and trace.</param>
/// <param name="Console">The submission's console output, up to 64 KiB.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TrialResult(ulong Seed, Verdict Verdict, RunResult Run, string Console = "")
{
    /// <summary>Why the trial is <see cref="Verdict.Inconclusive"/>; <see langword="null"/> if it passed or failed.</summary>
    public UncheckedCause? UncheckedCause { get; init; }

    /// <summary>The name of the run's only group of servers, such as <c>raft</c>; empty if there isn't exactly one, and null if
    /// unknown.</summary>
    /// <remarks>With this name, a report can write the address <c>raft/0</c> as <c>server 0</c> even without a trace.</remarks>
    [JsonInclude]
    internal string? ServerGroup { get; init; }

    /// <summary>Mirrors, for serialization, the sentences in which the scenario said what it was doing.</summary>
    [JsonInclude]
    internal IReadOnlyList<Announcement> Announcements { get => Run.Announcements; init => Run = Run with { Announcements = value }; }

    /// <summary>Mirrors, for serialization, the nodes' last state values.</summary>
    [JsonInclude]
    internal IReadOnlyList<FinalValue> FinalValues { get => Run.FinalValues; init => Run = Run with { FinalValues = value }; }

    /// <summary>Mirrors, for serialization, the full content of the long texts in the student's recorded fields.</summary>
    [JsonInclude]
    internal IReadOnlyList<TextEdit> TextEdits
    {
        get => Run.Fields?.TextEdits ?? [];
        init => Run = Run with { Fields = Run.Fields is { } log ? log with { TextEdits = value } : null };
    }

    /// <summary>Whether the trial failed because the submission lacks code that the scenario needs.</summary>
    public bool IsUnwritten() => Run.Failure?.Violation.IsUnwritten() == true;

    /// <summary>Whether the trial was a stress test that stopped, for example at a limit, before it could pass or fail.</summary>
    /// <remarks><c>Run.Search</c> holds the notes of a scenario with random steps, the only kind that has stress tests.</remarks>
    public bool HasEndedEarly() => Verdict != Verdict.Failed && Run.Search is { EarlyEnd: not EarlyEnd.None };

    /// <summary>Creates the result of a trial that failed without a complete run, and so has no statistics or events.</summary>
    public static TrialResult WithoutRun(ulong seed, Failure failure) =>
        new(seed, Verdict.Failed, new RunResult(
            failure, Inconclusive: null, VirtualTime: TimeSpan.Zero, TraceHash: 0, Events: 0, Calls: 0, Bytes: 0, Margins: [], Trace: []));
}
