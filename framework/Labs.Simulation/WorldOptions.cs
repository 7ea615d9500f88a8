using System.Reflection;

namespace Labs.Simulation;

/// <summary>Configures one run of a <see cref="World"/>: its seed, its limits, and what it records.</summary>
/// <remarks>
/// <para>The limits never measure real time, so that they don't depend on the machine. An <i>event</i> is one callback of the event
/// loop, such as a timer or the code after an await. A <i>step</i> is a method call or a loop iteration in the student's code.</para>
/// <para><c>grader/reference/limits.md</c> documents the limits that can decide a verdict. Keep that page in sync.</para>
/// </remarks>
public sealed record WorldOptions
{
    /// <summary>The seed, which decides everything random in the run.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Whether the run is traced, that is, records what happens, such as messages and log lines, for a report.</summary>
    /// <remarks>Tracing must not change the run, so <see cref="RunResult.TraceHash"/> is the same either way.</remarks>
    public bool KeepTrace { get; init; }

    /// <summary>Whether the checks of <see cref="World.AddExplanation"/> run, which look for the cause of a failure in the servers'
    /// state.</summary>
    /// <remarks>These checks cost time, but change neither the verdict nor the trace hash.</remarks>
    public bool Explains { get; init; }

    /// <summary>The order of events that are ready at the same instant; <see langword="null"/> lets the seed choose.</summary>
    public Interleaving? Interleaving { get; init; }

    /// <summary>The distribution of message delays within their ranges; <see langword="null"/> lets the seed choose.</summary>
    public Timing? Timing { get; init; }

    /// <summary>Restricts which of the seed's faults, delays and event orders may happen, so that a failure can be reduced to its
    /// causes.</summary>
    /// <remarks>With <see langword="null"/>, all of them may happen, and the run doesn't list them in
    /// <see cref="RunResult.Deviations"/>.</remarks>
    public Schedule? Schedule { get; init; }

    /// <summary>The place at which a debugger stops; <see langword="null"/> for none.</summary>
    public StopPoint? Stop { get; init; }

    /// <summary>The longest virtual time of a run. A scenario that is still waiting then ends in a liveness failure.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(TimeLimits.ScenarioSeconds);

    /// <summary>The largest number of events in a run.</summary>
    public long EventLimit { get; init; } = 5_000_000;

    /// <summary>The largest number of events at one instant of virtual time.</summary>
    /// <remarks>A run with more fails as a busy loop.</remarks>
    public int EventLimitPerInstant { get; init; } = 200_000;

    /// <summary>The largest number of steps at one instant of virtual time.</summary>
    /// <remarks>A run with more fails as a busy loop.</remarks>
    public long StepLimitPerInstant { get; init; } = 50_000_000;

    /// <summary>The largest number of steps of the student's code in the whole run.</summary>
    public long StepLimit { get; init; } = 20_000_000_000;

    /// <summary>The largest number of log lines of all nodes together. Later lines are dropped.</summary>
    public int LogLineLimit { get; init; } = 100_000;

    /// <summary>The largest number of entries that a trace keeps.</summary>
    /// <remarks>If there are more, a long series of repeated messages is dropped, or else the oldest entries.</remarks>
    public int TraceLimit { get; init; } = 200_000;

    /// <summary>The assemblies whose objects have their fields recorded in a traced run. The assembly of the lab under test comes
    /// first.</summary>
    internal IReadOnlyList<Assembly> RecordedAssemblies { get; init; } = [];

    /// <summary>The earlier labs on which the lab under test builds, by the names of their assemblies; null if there are none.</summary>
    internal IReadOnlyDictionary<string, string>? LowerLabs { get; init; }

    /// <summary>The ids of the lab's advisory rules. Breaking such a rule only gives a warning, though the run may still fail for another
    /// reason.</summary>
    internal IReadOnlyList<string> AdviceRules { get; init; } = [];

    /// <summary>The number of events after which a stress test stops adding load; null to decide by the submission's count of
    /// steps.</summary>
    /// <remarks>A replay may count slightly more steps than the original run, but must stop the load at the same event. So the replay is
    /// given the cutoff that the original run has found.</remarks>
    internal long? LoadCutoff { get; init; }

    /// <summary>Returns whether the <i>host</i>, the process that runs the trial, is about to end it for using too much real time or
    /// memory; null if the host has no such limits.</summary>
    /// <remarks>The simulator ignores this option and the next two. It only carries them for the <i>searches</i> in Labs.Testing: scenarios
    /// that generate a <i>plan</i> of random actions, such as crashes.</remarks>
    internal Func<bool>? IsNearHostLimit { get; init; }

    /// <summary>Whether a plan's actions run in full, instead of being cut short by the limits that keep random trials cheap.</summary>
    internal bool IsFullSize { get; init; }

    /// <summary>Whether a search checks that each of its actions (which plans call steps) could be read back from a saved plan.</summary>
    internal bool ChecksSteps { get; init; }

    /// <summary>The number by which the limits that detect endless loops are divided.</summary>
    /// <remarks>Tracing an endless loop up to the real limits is very slow, so a traced run is first tried with lower limits.</remarks>
    internal int LoopLimitDivisor { get; init; } = 1;

    /// <summary>Cancels the run, which then ends as inconclusive after its current event.</summary>
    internal CancellationToken Cancel { get; init; }
}
