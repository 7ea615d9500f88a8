namespace Labs.Testing;

/// <summary>Bundles the objects that the generators of one trial's random steps (the subclasses of <see cref="Moves"/>) share.</summary>
/// <param name="Search">The simulated world, and the steps that inject faults and let time pass.</param>
/// <param name="Dice">The source of random choices. It is a single sequence, so reordering its uses changes the steps of a seed.</param>
/// <param name="Declared">What the lab's author has declared: the nodes, their possible faults, and the timeouts.</param>
/// <param name="Rung">The settings of the scenario, such as its faults. Each scenario is one rung of <see cref="ScenarioLadder"/>.</param>
/// <param name="Calls">Generates the workload.</param>
/// <param name="Scale">Has the steps that make a trial large, such as many repetitions or a long wait.</param>
internal sealed record MoveContext(SearchContext Search, Dice Dice, DeclaredSystem Declared, ScenarioProfile Rung, ICallGenerator Calls,
    SearchScale Scale)
{
    /// <summary>The callbacks that inject faults in the middle of a step.</summary>
    public PointHooks Hooks { get; } = new();

    /// <summary>Generates the steps that disturb clients, such as a lost reply that forces a retry.</summary>
    public ClientMoves<NodeHandle> ClientMoves { get; } =
        new(Search, Dice, Declared.Servers.Nodes, Calls.Clients,
            new OperationCallbacks<NodeHandle>(Calls.PickReadyClient, Calls.DrawCall, Calls.Await));

    /// <summary>One action for each custom step that the lab's author has defined. It runs the step with random arguments.</summary>
    public IReadOnlyList<Action> CustomMoves { get; init; } = [];

    /// <summary>Returns the time without faults that must pass before a server may crash.</summary>
    public Func<TimeSpan> RecoveryTime { get; init; } = () => TimeSpan.Zero;
}
