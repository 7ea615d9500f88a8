namespace Labs.RaftLab.Tests;

/// <summary>The context that the generators of <see cref="RaftSearch"/> share while they <i>draw</i> one trial, that is, choose its steps
/// at random and run them.</summary>
/// <remarks>It bundles the available steps with the generators' current choices. The steps are recorded as the trial's <i>plan</i>, which
/// can be replayed, or shortened after a failure, without the generators. So a step itself must never depend on the mutable state of this
/// record. The order of the calls to <c>Dice</c> decides which trial a seed produces.</remarks>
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
    // Texts that a solution may split, trim or decode wrongly. Commands are encoded as Latin-1, so each character must fit into a byte.
    private static readonly string[] UnusualCommands =
        [.. UnusualTexts.All.Where(text => text.All(character => character <= byte.MaxValue))];

    // Commands that repeat or are empty. Clear empties the service's state, so a snapshot at its index is empty.
    private static readonly string[] EqualCommands = ["x", "x", "", ServiceState.Clear];

    private int _commandCount;

    /// <summary>The step that proposes a command of a given number of bytes to a server, whose requests reach the listed servers.</summary>
    public required Action<int, RaftServer, IReadOnlyList<RaftServer>> ProposeLong { get; init; }

    /// <summary>The step that proposes a given number of commands to a server, whose requests reach no other server.</summary>
    public required Action<int, RaftServer> ProposeMany { get; init; }

    /// <summary>The current split of the servers into two overlapping majorities.</summary>
    public Sides Sides { get; } = new(Cluster);

    /// <summary>The chances of the faults in the current round of the trial.</summary>
    public RoundStyle Style { get; set; } = RoundStyle.Calm;

    /// <summary>The chances, in percent, of three rare events: a long time passes, a leader gets long commands, or a command has an unusual
    /// text.</summary>
    /// <remarks>They are set once for the whole trial, and are 0 in most trials.</remarks>
    public (int LongTime, int LongCommands, int UnusualCommand) RarePercents { get; set; }

    /// <summary>Whether a step may propose long commands, or many at once.</summary>
    /// <remarks>This is false in a stress test that repeats steps many times, because the time limits of such a trial grow by only enough
    /// for one short command per repetition. <c>Scale.Drawn</c> says which kind of stress test this trial is, if any.</remarks>
    public bool AllowsBulk => Scale.Drawn != Dimensions.Repetitions;

    /// <summary>Of the servers that believe that they lead, the one with the highest term; null if there is none.</summary>
    public RaftServer? Leader => Cluster.Servers.Where(server => server.Leads).MaxBy(server => server.Term);

    /// <summary>Picks the text of the next command, which is usually a unique name such as <c>c7</c>.</summary>
    public string NextCommand() =>
        Dice.Chance(Style.EqualCommandPercent) ? Dice.Pick(EqualCommands)
        : Dice.Chance(RarePercents.UnusualCommand) ? Dice.Pick(UnusualCommands)
        : $"c{++_commandCount}";
}
