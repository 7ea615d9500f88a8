using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The message with which the grader asks a worker process to run one trial.</summary>
/// <remarks>It is sent as JSON. <see cref="TrialExecutor"/> copies the properties that <see cref="TrialOptions"/> also has, one by one, so
/// a new option must be added there. Callers leave <see cref="Images"/>, <see cref="Models"/> and <see cref="MyTests"/> unset:
/// <see cref="WorkerProcess"/> fills them in, so that code is sent only if the worker doesn't have it yet.</remarks>
/// <param name="Number">The trial's number in its scenario, from 0. It doesn't affect the run, so a single trial can use 0.</param>
/// <param name="KeepTrace">Whether the run records all its events, for a report.</param>
/// <param name="Images">The assemblies of a new build of the submission, to load first; null to keep the current build. A process must
/// never run the submissions of two students.</param>
internal sealed record TrialRequest(
    string Scenario, int Number, ulong Seed, bool KeepTrace = false, IReadOnlyList<SubmissionAssembly>? Images = null)
{
    /// <summary>The names of the earlier labs whose code the suite replaces with test doubles, which are called <i>models</i>.</summary>
    /// <remarks>The worker reads this only if <see cref="Images"/> is set.</remarks>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>A new build of the student's own tests, to load first; null to keep the current build.</summary>
    public MyTests? MyTests { get; init; }

    /// <summary>Whether to run only the unoptimized copy of the submission, which is slower but has exact stack traces.</summary>
    public bool IsUnoptimized { get; init; }

    /// <summary>Whether a trial that fails with an exception is rerun unoptimized, to correct its stack trace.</summary>
    /// <remarks>With <see cref="KeepTrace"/>, that happens anyway.</remarks>
    public bool NeedsExactLines { get; init; }

    /// <summary>Whether a run with <see cref="KeepTrace"/> also records the values of the fields in the student's objects.</summary>
    public bool KeepFields { get; init; }

    /// <summary>Whether far fewer events are recorded than usual, for a second run after the full recording has cost too much.</summary>
    public bool HasShortTrace { get; init; }

    /// <summary>When the suite calls the submission's probe, an optional method through which a server shows its state.</summary>
    /// <remarks>By default, a trial runs without probes, and is rerun with them if it fails.</remarks>
    public Probing Probing { get; init; } = ProbeRule.Usual;

    /// <summary>Which of the seed's faults and delays may happen; null allows all.</summary>
    /// <remarks><c>Schedule.Everything</c> also allows all, but unlike null it makes the result list those that happened.</remarks>
    public Schedule? Schedule { get; init; }

    /// <summary>Whether a trial that replays saved steps (a <i>plan</i>) may pass although a long step was cut short.</summary>
    /// <remarks>Normally a plan must run in full, because a person may have chosen its size. Set this for a plan that a program has derived
    /// from random steps.</remarks>
    public bool MayCutPlanShort { get; init; }

    /// <summary>The number of servers; null for the scenario's default.</summary>
    public int? Servers { get; init; }

    /// <summary>The number of events at which the trial fails as a busy loop; null for the limit that a grade uses.</summary>
    public long? EventLimit { get; init; }

    /// <summary>The processor time after which the trial ends early if it turns out to be a large trial (a stress test).</summary>
    /// <remarks>It is null until <see cref="WorkerSupervisor"/> sets it, just before the request is sent.</remarks>
    public TimeSpan? TimeIfLarge { get; init; }

    /// <summary>Creates the request for a run that records everything that a failure report and its diagram need.</summary>
    public static TrialRequest ForReport(string scenario, ulong seed) =>
        new(scenario, Number: 0, seed, KeepTrace: true) { KeepFields = true, Schedule = Schedule.Everything };

    /// <summary>Creates the request for a variant of a trial, such as a rerun with fewer faults to minimize a failure.</summary>
    public static TrialRequest For(Scenario scenario, Attempt attempt, bool keepTrace = false) =>
        new(scenario.Name, Number: 0, attempt.Seed, keepTrace) { Schedule = attempt.Schedule, Servers = attempt.Servers };
}
