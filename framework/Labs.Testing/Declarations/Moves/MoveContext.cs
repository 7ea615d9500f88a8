namespace Labs.Testing;

/// <summary>The objects that all moves and strategies of one trial share.</summary>
/// <param name="Dice">The random choices. They are one stream, so another order of the draws gives other plans.</param>
internal sealed record MoveContext(SearchParts Search, Dice Dice, DeclaredSystem Declared, Rung Rung, ICallDraw Calls, SearchScale Scale)
{
    public PointHooks Hooks { get; } = new();

    public ClientMoves<NodeHandle> ClientMoves { get; } =
        new(Search, Dice, Declared.Servers.Nodes, Calls.Clients, new OperationDraw<NodeHandle>(Calls.AnyReady, Calls.Draw, Calls.Await));

    /// <summary>The moves that draw the steps which the lab has added.</summary>
    public IReadOnlyList<Action> OwnMoves { get; init; } = [];

    /// <summary>Returns the time without faults that must pass before a server may crash.</summary>
    public Func<TimeSpan> RecoveryTime { get; init; } = () => TimeSpan.Zero;
}
