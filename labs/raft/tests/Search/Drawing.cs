namespace Labs.RaftLab.Tests;

/// <summary>The steps of <see cref="RaftSearch"/>, and what its moves share while they draw one plan.</summary>
internal sealed record Drawing(
    RaftCluster Cluster,
    RaftSteps Steps,
    Dice Dice,
    SearchMessages Messages,
    SearchTime Time,
    SearchFaults Faults,
    RandomFaults RandomFaults,
    SearchScale Scale)
{
    // A command has one byte for each letter.
    private static readonly string[] UnusualCommands = [.. UnusualTexts.All.Where(text => text.All(letter => letter <= byte.MaxValue))];
    private static readonly string[] EqualCommands = ["x", "x", "", ServiceState.Clear];

    private int _commands;

    public required Action<int, RaftServer, IReadOnlyList<RaftServer>> ProposeLong { get; init; }

    public required Action<int, RaftServer> ProposeMany { get; init; }

    public Sides Sides { get; } = new(Cluster);

    public RoundStyle Style { get; set; } = RoundStyle.Calm;

    /// <summary>The chances in percent that hold for the whole trial.</summary>
    public (int LongTime, int LongCommands, int UnusualCommand) Rare { get; set; }

    /// <summary>Whether a step may propose more than one short command. A repeated step gets time for only one.</summary>
    public bool AllowsBulk => Scale.Drawn != Dimensions.Repetitions;

    /// <summary>The newest server that believes that it leads.</summary>
    public RaftServer? Leader => Cluster.Servers.Where(server => server.Leads).MaxBy(server => server.Term);

    public string NextCommand() =>
        Dice.Chance(Style.EqualCommands) ? Dice.Pick(EqualCommands)
        : Dice.Chance(Rare.UnusualCommand) ? Dice.Pick(UnusualCommands)
        : $"c{++_commands}";
}
