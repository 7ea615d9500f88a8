namespace Labs.RaftLab.Tests;

/// <summary>The chances in one round, in percent.</summary>
/// <param name="CutShort">That an exchange of messages is cut short at a message.</param>
/// <param name="LateReplies">That its replies are held from a reply on.</param>
/// <param name="Twice">That a request arrives twice in a row.</param>
/// <param name="Race">That something else happens just as a message arrives.</param>
/// <param name="Minority">That a command reaches no majority.</param>
/// <param name="Disturb">That the witness is disturbed between two turns.</param>
/// <param name="CrashInStep">That a server crashes in the middle of a step.</param>
/// <param name="Restart">That the witness restarts between two turns.</param>
/// <param name="OldReplies">That a new leader gets the replies to its old requests.</param>
/// <param name="EqualCommands">That a command is empty, or equal to an earlier one.</param>
internal sealed record RoundStyle(
    int CutShort,
    int LateReplies,
    int Twice,
    int Race,
    int Minority,
    int Disturb,
    int CrashInStep,
    int Restart,
    int OldReplies,
    int EqualCommands)
{
    public static RoundStyle Calm { get; } = new(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    public static RoundStyle Draw(Dice dice, bool hasCrashes) => new(
        dice.Pick(Odds.Style.CutShort),
        dice.Pick(Odds.Style.LateReplies),
        dice.Pick(Odds.Style.Twice),
        dice.Pick(Odds.Style.Race),
        dice.Pick(Odds.Style.Minority),
        dice.Pick(Odds.Style.Disturb),
        hasCrashes ? dice.Pick(Odds.Style.CrashInStep) : 0,
        hasCrashes ? dice.Pick(Odds.Style.Restart) : 0,
        dice.Pick(Odds.Style.OldReplies),
        dice.Pick(Odds.Style.EqualCommands));
}
