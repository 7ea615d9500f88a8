using System.Reflection;

namespace Labs.Simulation;

/// <summary>The options of a run: its seed, its limits, and whether it is traced.</summary>
/// <remarks>Two of the limits count <i>steps</i> of the student's code. A <i>plan's step</i> is something else: one random action of a
/// search, such as a crash. The options about plans and the host are only carried here, for the searches in Labs.Testing.</remarks>
public sealed record WorldOptions
{
    /// <summary>The seed, which decides everything random in the run.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Whether the run is traced, which means that it records its events and log lines.</summary>
    /// <remarks>The trace hash doesn't depend on it.</remarks>
    public bool KeepTrace { get; init; }

    /// <summary>Whether the checks of <see cref="World.AddExplanation"/> run.</summary>
    /// <remarks>Verdict and trace hash don't depend on it.</remarks>
    public bool Explains { get; init; }

    /// <summary>The order of events that are ready at the same instant; <see langword="null"/> lets the seed choose.</summary>
    public Interleaving? Interleaving { get; init; }

    /// <summary>The distribution of message delays within their ranges; <see langword="null"/> lets the seed choose.</summary>
    public Timing? Timing { get; init; }

    /// <summary>The faults, delays and orders that can happen; <see langword="null"/> for all, without recording them.</summary>
    public Schedule? Schedule { get; init; }

    /// <summary>The place at which a debugger stops; <see langword="null"/> for none.</summary>
    public StopPoint? Stop { get; init; }

    /// <summary>The longest virtual time of a run.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(TimeLimits.ScenarioSeconds);

    /// <summary>The largest number of events in a run.</summary>
    public long EventLimit { get; init; } = 5_000_000;

    /// <summary>The largest number of events at one instant of virtual time.</summary>
    /// <remarks>A run with more fails as a busy loop.</remarks>
    public int EventLimitPerInstant { get; init; } = 200_000;

    /// <summary>The largest number of steps at one instant of virtual time.</summary>
    /// <remarks>A step is a backward branch or a call in the student's code.</remarks>
    public long StepLimitPerInstant { get; init; } = 50_000_000;

    /// <summary>The largest number of steps in a run.</summary>
    public long StepLimit { get; init; } = 20_000_000_000;

    /// <summary>The largest number of log lines of all nodes together. Later lines are dropped.</summary>
    public int LogLineLimit { get; init; } = 100_000;

    /// <summary>The largest number of events that a trace keeps.</summary>
    /// <remarks>If there are more, a long series of repeated messages is dropped, or else the oldest events.</remarks>
    public int TraceLimit { get; init; } = 200_000;

    /// <summary>The assemblies whose objects' fields a traced run records, that of the tested lab first.</summary>
    internal IReadOnlyList<Assembly> FieldsOf { get; init; } = [];

    /// <summary>The ids of the rules that only give advice. A run that breaks one may still have a failure that counts.</summary>
    internal IReadOnlyList<string> AdviceRules { get; init; } = [];

    /// <summary>The <see cref="WorkLimits.LoadCutoff"/> of an earlier run, after which a large trial stops growing; null to decide that by
    /// the submission's steps.</summary>
    internal long? LoadCutoff { get; init; }

    /// <summary>Whether the host will soon end the run for its time or its memory; null if it never does.</summary>
    internal Func<bool>? IsNearHostLimit { get; init; }

    /// <summary>Whether a plan's steps do all that they say, and ignore the limits that keep random trials cheap.</summary>
    internal bool IsFullSize { get; init; }

    /// <summary>Whether a search checks that each of its plan's steps could be read back from a file.</summary>
    internal bool ChecksSteps { get; init; }

    /// <summary>The number by which the limits that find endless loops are divided.</summary>
    /// <remarks>The first try of a traced run sets it, because tracing an endless loop up to the real limits is very slow.</remarks>
    internal int LoopLimitDivisor { get; init; } = 1;

    /// <summary>Ends the run after its current event, as undecided.</summary>
    internal CancellationToken Cancel { get; init; }
}
