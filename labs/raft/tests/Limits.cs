namespace Labs.RaftLab.Tests;

/// <summary>The values of <see cref="Rules"/> and <see cref="Waits"/>, under the names that older scenarios in my-tests use.</summary>
internal static class Limits
{
    public static readonly TimeSpan Election = Rules.Election.Limit;
    public static readonly TimeSpan LongElection = Rules.LongElection.Limit;
    public static readonly TimeSpan StepDown = Rules.StepDown.Limit;
    public static readonly TimeSpan Agreement = Rules.Agreement.Limit;
    public static readonly TimeSpan Commit = Rules.Commit.Limit;
    public static readonly TimeSpan Read = Rules.Read.Limit;
    public static readonly TimeSpan ReadAfterFaults = Rules.ReadAfterFaults.Limit;
    public static readonly TimeSpan Transfer = Rules.Transfer.Limit;
    public static readonly TimeSpan GiveUp = Rules.GiveUp.Limit;
    public static readonly TimeSpan Change = Rules.Change.Limit;
    public static readonly TimeSpan InFlight = Waits.InFlight;
    public static readonly TimeSpan LateMessages = Waits.LateMessages;
    public static readonly TimeSpan Attempt = Waits.Attempt;
    public static readonly TimeSpan NoCommit = Waits.NoCommit;
    public static readonly long SavedState = Rules.SavedState.Limit;
    public static readonly long CallsFor100Reads = Rules.ReadRequests.Limit;
    public static readonly long ReadsWithoutLease = Rules.LeaseReads.Limit;
}
