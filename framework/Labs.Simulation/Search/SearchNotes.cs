namespace Labs.Simulation;

/// <summary>What a search reports about a run besides its verdict: what the run covered, and how far a stress test got.</summary>
/// <remarks>
/// <para>A <i>search</i> is a scenario that generates a <i>plan</i> of random <i>steps</i>, such as a crash or a client's call. Some steps
/// make the trial <i>large</i>: a stress test, for example with very long values. The searches in Labs.Testing write these notes to
/// <c>World.Search</c> during the run, and the grader reads them from <see cref="RunResult.Search"/>.</para>
/// <para>Most notes on coverage are collected only in a <i>probed</i> run, which reads the servers' state through their optional inspection
/// methods, the probes.</para>
/// <para>The grader stores the public properties by name with a trial's result, and reads the results of earlier releases. So don't rename
/// them.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SearchNotes
{
    /// <summary>For each state that the search's author has named as worth reaching, whether the run reached it; empty unless the run was
    /// probed.</summary>
    public IReadOnlyDictionary<string, bool> Situations { get; init; } = new Dictionary<string, bool>();

    /// <summary>The kinds of step that the search defines, and whether each occurred; empty unless the run was probed and reached the end
    /// of its plan.</summary>
    public IReadOnlyList<StepNote> Steps { get; init; } = [];

    /// <summary>The ids of the rules, which are properties and budgets, that demanded something of the servers in this run.</summary>
    /// <remarks>It is filled only for a lab whose scenarios are generated from a <i>declaration</i>, a class that specifies the protocol.
    /// A rule that no run lists has never been put to the test.</remarks>
    public IReadOnlyCollection<string> AppliedRules { get; init; } = [];

    /// <summary>For each kind of fault or load that the lab's declaration allows, the kinds that began during it or shortly after it; empty
    /// unless the run was probed.</summary>
    /// <remarks>This shows a lab's author which combinations were never tested (see <c>PairCoverageMeter</c>).</remarks>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Pairs { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The texts of the steps that could follow the run's plan; empty unless <see cref="Schedule.ListsChoices"/> asks for
    /// them.</summary>
    /// <remarks>An exhaustive search enumerates plans by extending each plan with each of its choices.</remarks>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether a step has made the trial large, so that budgets, such as a limit on messages, don't apply to it.</summary>
    public bool IsLarge { get; init; }

    /// <summary>The ways in which the trial is large, such as <c>Lengths</c> for long values or <c>Losses</c> for many lost messages; empty
    /// if only a step that the lab itself defines made it large.</summary>
    /// <remarks>Setting it to null leaves it empty.</remarks>
    public IReadOnlyList<string> Dimensions { get; init => field = value ?? field; } = [];

    /// <summary>The reason why a large trial ended without a verdict, if it did.</summary>
    public EarlyEnd EarlyEnd { get; init; }

    /// <summary>The <i>load cutoff</i>: the number of events after which the search gave a slow submission less work;
    /// <see langword="null"/> if that never happened.</summary>
    /// <remarks>Slowness is measured by counting the submission's calls and loop iterations, not by real time.</remarks>
    public long? SlowSince { get; init; }

    /// <summary>Whether a large trial repaired the network's faulty links ahead of time, because the nodes had done much work over them
    /// without answering a client.</summary>
    public bool HasRepairedLinksEarly { get; init; }

    /// <summary>Whether a step did less than its text says, because of a limit on the trial's work, its time, or its history of
    /// operations.</summary>
    internal bool IsCutShort { get; init; }

    /// <summary>Whether a generated step has a value that couldn't be parsed back from a saved plan; always false unless
    /// <see cref="WorldOptions.ChecksSteps"/> turns that check on.</summary>
    internal bool HasUnreadableStep { get; init; }

    /// <summary>The number of a step in a replayed plan that the search can't parse, which makes the run inconclusive; 0 if there is
    /// none.</summary>
    public int WrongStep { get; init; }
}
