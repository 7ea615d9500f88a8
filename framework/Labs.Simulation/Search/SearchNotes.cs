namespace Labs.Simulation;

/// <summary>The notes of a search about a run, beside its verdict.</summary>
/// <remarks>A <i>search</i> is a scenario that draws a <i>plan</i> of random <i>steps</i>, such as a crash or a client's call. A
/// <i>large</i> trial also grows in some way, for example to long values. The searches in Labs.Testing write these notes to
/// <c>World.Search</c> during the run, and the grader reads them from <see cref="RunResult.Search"/>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SearchNotes
{
    /// <summary>Each state that the search's author has named as worth reaching, and whether the run reached it; empty unless the run read
    /// the probes, by which servers show their state.</summary>
    public IReadOnlyDictionary<string, bool> Situations { get; init; } = new Dictionary<string, bool>();

    /// <summary>Each kind of step of the search; empty unless the run read the probes and reached the end of its plan.</summary>
    public IReadOnlyList<StepNote> Steps { get; init; } = [];

    /// <summary>The ids of a declared protocol's properties and budgets that have demanded something of the servers in the run.</summary>
    public IReadOnlyCollection<string> AppliedRules { get; init; } = [];

    /// <summary>For each kind of fault or size that a declared lab allows (see <c>PairLog</c>), the kinds that began during it or just
    /// after it; empty unless the run read the probes.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Pairs { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The steps by which an exhaustive search can continue the run's plan; empty unless the schedule asks for them.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether a step has made the trial large, so that budgets don't apply to it.</summary>
    public bool IsLarge { get; init; }

    /// <summary>The ways in which the trial is large, such as <c>Lengths</c>; empty if only a lab's own step has made it large.</summary>
    public IReadOnlyList<string> Dimensions { get; init => field = value ?? field; } = [];

    /// <summary>The reason why the large trial was not checked.</summary>
    public EarlyEnd EarlyEnd { get; init; }

    /// <summary>The number of events after which the trial could not grow, because the submission had taken too many steps;
    /// <see langword="null"/> if it never had.</summary>
    public long? SlowSince { get; init; }

    /// <summary>Whether the large trial has repaired the network's bad links early, after much work over them without an answer.</summary>
    public bool HasRepairedLinksEarly { get; init; }

    /// <summary>Whether a step has done less than it says, because of a limit on the trial's work, time or history.</summary>
    internal bool IsCutShort { get; init; }

    /// <summary>Whether a drawn step has a value that can't be read back from a saved plan; false without
    /// <see cref="WorldOptions.ChecksSteps"/>.</summary>
    internal bool HasUnreadableStep { get; init; }

    /// <summary>The number of a step that the search doesn't understand; 0 if there is none. The run is then inconclusive.</summary>
    public int WrongStep { get; init; }
}
