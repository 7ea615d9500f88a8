namespace Labs.PaxosLab.Tests;

/// <summary>The limits of <see cref="Rules"/>, under the names that scenarios in <c>my-tests</c> may use.</summary>
internal static class Limits
{
    public static readonly TimeSpan Decision = Rules.Decision.Limit;
    public static readonly TimeSpan QuickDecision = Rules.SlowMinority.Limit;
    public static readonly TimeSpan AfterFaults = Rules.DecisionAfterFaults.Limit;
    public static readonly TimeSpan UnreliableDecision = Rules.DecisionAfterFaults.Limit;
    public static readonly TimeSpan Operation = Rules.Operation.Limit;
    public static readonly TimeSpan QuickOperation = Rules.OperationWithSlowMinority.Limit;
    public static readonly TimeSpan Rerouted = Rules.OtherServer.Limit;
    public static readonly TimeSpan Throughput = Rules.Throughput.Limit;
    public static readonly TimeSpan InFlight = Durations.InFlight;
    public static readonly TimeSpan NoDecision = Durations.NoDecision;
    public static readonly TimeSpan LongFault = Durations.LongFault;
    public static readonly TimeSpan Faults = Durations.Faults;
    public static readonly TimeSpan LateMessages = Durations.LateMessages;
    public static readonly int UncontestedCalls = (int)Rules.SingleProposerCalls.Limit;
    public static readonly int ContestedCalls = (int)Rules.ThreeProposersCalls.Limit;
    public static readonly long CallsOfFiveContests = Rules.NineProposersCalls.Limit;
    public static readonly long CallsOfLateProposer = Rules.LateProposerCalls.Limit;
    public static readonly long IdleCalls = Rules.FinishedInstanceCalls.Limit;
    public static readonly long SavedState = Rules.SavedState.Limit;
    public static readonly long MillisecondsFor50 = Rules.FiftyOperations.Limit;
    public static readonly int CallsPerOperation = (int)Rules.OperationCalls.Limit;
    public static readonly int ContestedCallsPerOperation = (int)Rules.ConcurrentOperationCalls.Limit;
    public static readonly long IdleServiceCalls = Rules.IdleCalls.Limit;
    public static readonly long ServiceState = Rules.ServiceState.Limit;
    public static readonly long SnapshotSize = Rules.SnapshotSize.Limit;
}
