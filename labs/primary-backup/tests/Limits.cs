namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The limits of <see cref="Rules"/>, under the names that scenarios in <c>my-tests</c> may use.</summary>
internal static class Limits
{
    public static readonly TimeSpan NextView = Rules.NextView.Limit;
    public static readonly TimeSpan Operation = Rules.Operation.Limit;
    public static readonly TimeSpan UnreliableOperation = Rules.UnreliableOperation.Limit;
    public static readonly TimeSpan Failover = Rules.Failover.Limit;
    public static readonly TimeSpan Settled = Rules.Settled.Limit;
    public static readonly TimeSpan AfterFaults = Rules.AfterFaults.Limit;
    public static readonly TimeSpan Silence = Durations.Silence;
    public static readonly TimeSpan LateMessages = Durations.LateMessages;
    public static readonly TimeSpan LateView = Durations.LateView;
    public static readonly TimeSpan Lag = Durations.Lag;
    public static readonly TimeSpan NoAnswer = Durations.NoAnswer;
    public static readonly long RequestsBeyond100Operations = Rules.ClientRequests.Limit;
    public static readonly long RequestsOfAServerIn10s = Rules.ServerRequests.Limit;
    public static readonly long RequestsOfAReplacedPrimary = Rules.ReplacedPrimaryRequests.Limit;
    public static readonly long TurnsFor100Operations = Rules.ViewServiceWork.Limit;
    public static readonly long RequestsWithoutPrimary = Rules.RequestsWithoutPrimary.Limit;
    public static readonly long AsynchronousAppend = Rules.FastAppend.Limit;
}
