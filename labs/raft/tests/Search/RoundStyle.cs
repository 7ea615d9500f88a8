namespace Labs.RaftLab.Tests;

/// <summary>The probabilities of faults, in percent, during one round of the random plan that <see cref="Rounds"/> generates.</summary>
/// <remarks>
/// <para>Each round picks new values, and many of them are 0. This is swarm testing: a round with only a few kinds of fault combines them
/// more often.</para>
/// <para>A round consists of <i>steps</i>, such as one server's timeout with the messages that follow from it. In most rounds, two sides
/// take <i>turns</i> at leading, and both depend on one shared server, the <i>witness</i>. A <i>disturbance</i>, such as an old message or
/// a rival's vote request, tries to make a server forget a vote or an entry.</para>
/// </remarks>
/// <param name="HoldRestPercent">The chance, at each message, that it and all remaining messages of the current step are held back.</param>
/// <param name="LateReplies">The chance, at each reply, that it and all remaining replies of the current step are held back.</param>
/// <param name="Twice">The chance that a request arrives twice in a row.</param>
/// <param name="RacePercent">The chance, just before a message arrives, that a <see cref="Disturbance"/> hits its receiver or
/// sender.</param>
/// <param name="MinorityPercent">The chance that a leader's command reaches only a minority.</param>
/// <param name="DisturbPercent">The chance that a server, usually the witness, gets one or more disturbances between two turns.</param>
/// <param name="CrashInStepPercent">The chance that a server crashes in the middle of a step, for example right after a save.</param>
/// <param name="Restart">The chance that a server, usually the witness, restarts between two turns.</param>
/// <param name="OldRepliesPercent">The chance that a leader or candidate gets the held replies to its earlier requests.</param>
/// <param name="EqualCommandPercent">The chance that a command comes from a small fixed set, so that it may be empty or equal to an earlier
/// command.</param>
internal sealed record RoundStyle(
    int HoldRestPercent,
    int LateReplies,
    int Twice,
    int RacePercent,
    int MinorityPercent,
    int DisturbPercent,
    int CrashInStepPercent,
    int Restart,
    int OldRepliesPercent,
    int EqualCommandPercent)
{
    /// <summary>The style without any faults.</summary>
    /// <remarks>A style that equals this value also turns off faults that have no probability here, such as contested elections.</remarks>
    public static RoundStyle Calm { get; } = new(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /// <summary>Picks a random style. Adding or reordering picks changes which plan a seed generates.</summary>
    public static RoundStyle Draw(Dice dice, bool hasCrashes) => new(
        dice.Pick(Odds.Style.HoldRestPercents),
        dice.Pick(Odds.Style.LateReplies),
        dice.Pick(Odds.Style.Twice),
        dice.Pick(Odds.Style.RacePercents),
        dice.Pick(Odds.Style.MinorityPercents),
        dice.Pick(Odds.Style.DisturbPercents),
        hasCrashes ? dice.Pick(Odds.Style.CrashInStepPercents) : 0,
        hasCrashes ? dice.Pick(Odds.Style.Restart) : 0,
        dice.Pick(Odds.Style.OldRepliesPercents),
        dice.Pick(Odds.Style.EqualCommandPercents));
}
