using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A message that asks a worker to run one trial.</summary>
/// <param name="Number">The trial's number in its scenario, from 0.</param>
/// <param name="KeepTrace">Whether the run is traced.</param>
/// <param name="Images">The submission to load first; null for the current one. A process never runs the submissions of two
/// students.</param>
internal sealed record TrialRequest(
    string Scenario, int Number, ulong Seed, bool KeepTrace = false, IReadOnlyList<SubmissionAssembly>? Images = null)
{
    /// <summary>The lower labs that the suite's models replace for <see cref="Images"/>.</summary>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The student's own tests to load first; null for the current ones.</summary>
    public MyTests? MyTests { get; init; }

    /// <summary>Whether to run the copy of the submission that has exact stack traces.</summary>
    public bool IsUnoptimized { get; init; }

    /// <summary>Whether an exception gets its exact stack trace, even in an untraced run.</summary>
    public bool NeedsExactLines { get; init; }

    /// <summary>Whether to record the student's fields with the events, for a run that is shown.</summary>
    public bool KeepFields { get; init; }

    /// <inheritdoc cref="TrialOptions.HasShortTrace"/>
    public bool HasShortTrace { get; init; }

    /// <summary>The times at which the suite reads the submission's probe.</summary>
    public Probing Probing { get; init; } = ProbeRule.Usual;

    /// <summary>The deviations that the trial may have; null for all, without a list.</summary>
    public Schedule? Schedule { get; init; }

    /// <inheritdoc cref="TrialOptions.MayCutPlanShort"/>
    public bool MayCutPlanShort { get; init; }

    /// <summary>The number of servers; null for the scenario's default.</summary>
    public int? Servers { get; init; }

    /// <summary>The number of events at which the trial fails; null for the limit of a grade.</summary>
    public long? EventLimit { get; init; }

    /// <summary>The processor time after which a large trial ends early; null until the request is sent to a worker.</summary>
    public TimeSpan? TimeIfLarge { get; init; }

    /// <summary>Creates the request for a trial with all that a report and a picture need.</summary>
    public static TrialRequest ToShow(string scenario, ulong seed) =>
        new(scenario, 0, seed, KeepTrace: true) { KeepFields = true, Schedule = Schedule.Everything };

    /// <summary>Creates the request for an attempt to shrink a trial.</summary>
    public static TrialRequest For(Scenario scenario, Attempt attempt, bool keepTrace = false) =>
        new(scenario.Name, 0, attempt.Seed, keepTrace) { Schedule = attempt.Schedule, Servers = attempt.Servers };
}
