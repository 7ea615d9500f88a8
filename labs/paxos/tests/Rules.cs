namespace Labs.PaxosLab.Tests;

/// <summary>The rules of the handout. The comments give the reference's worst value in at least 200 trials of each staged
/// scenario.</summary>
internal static class Rules
{
    // ---- Part A --------------------------------------------------------------------------------------------------------------

    public static readonly Rule OneValue = Rule.Safety(
        "one-value",
        "A",
        "An instance has one value, forever. No two servers report different decisions, even after restarts.",
        "two-values");

    public static readonly Rule ProposedValue = Rule.Safety(
        "proposed-value", "A", "The decided value is one that a service has proposed in this instance.", "never-proposed");

    public static readonly Rule MajorityAccepts = Rule.Safety(
        "majority-accepts",
        "A",
        "A server reports a decision only after a majority has accepted the value, and has saved that.",
        "not-chosen");

    public static readonly Rule DecisionStays = Rule.Safety(
        "decision-stays",
        "A",
        "A server that knows a decision keeps reporting it, until it restarts or the instance is forgotten.",
        "decision-lost");

    public static readonly Rule Status = Rule.Safety(
        "status", "A", "`Status` never returns `null`. It returns `Pending` for an instance that the server has not heard of.");

    // 1.01 s
    public static readonly TimeRule Decision = Rule.Within(
        "decision",
        "A",
        "If a majority is connected and one of them proposes, they all know the decision within {}, even if a reply takes 100 ms.",
        5.Seconds(),
        "no-decision");

    // 0.003 s
    public static readonly TimeRule SlowMinority = Rule.Within(
        "slow-minority",
        "A",
        "If the messages of a minority take seconds, the other servers know a decision within {}.",
        1.Seconds(),
        "no-decision");

    // 1.00 s. A pending call may take ten seconds to return.
    public static readonly TimeRule DecisionAfterFaults = Rule.Within(
        "decision-after-faults",
        "A",
        "Each server that has started an instance knows its decision within {} after the end of all faults. This also holds if a minority stays down, is cut off or has bad links, and while one message in ten is lost each way.",
        20.Seconds(),
        "no-decision");

    // 2. The 2015 lab allows half as many.
    public static readonly AmountRule SingleProposerCalls = Rule.AtMost(
        "single-proposer-calls",
        "A",
        "Among three servers, a value with a single proposer costs at most {} calls for each server.",
        6,
        "budget");

    // 7. The 2015 lab allows the same.
    public static readonly AmountRule ThreeProposersCalls = Rule.AtMost(
        "three-proposers-calls", "A", "If three servers all propose, a value costs at most {} calls for each server.", 15, "budget");

    // 576. Without pauses, a solution needs 50,888.
    public static readonly AmountRule NineProposersCalls = Rule.AtMost(
        "nine-proposers-calls", "A", "If nine servers all propose, five values together cost at most {} calls.", 2400, "budget") with
    {
        OnlyStaged = "A search has at most five servers.",
    };

    // 16
    public static readonly AmountRule LateProposerCalls = Rule.AtMost(
        "late-proposer-calls",
        "A",
        "If two of five servers are down, and the only proposer doesn't know that they have used higher ballots, a value costs at most {} calls.",
        60,
        "budget") with
    {
        OnlyStaged = "The limit holds for exactly one proposer, and a plan leaves any number of them running.",
    };

    // ---- Part B --------------------------------------------------------------------------------------------------------------

    public static readonly Rule Max = Rule.Safety(
        "max",
        "B",
        "`Max` is the highest instance that the server has heard of, from its service or in any message, and -1 at first. It goes back only in a restart.");

    public static readonly Rule Min = Rule.Safety(
        "min",
        "B",
        "`Min` is 0 until all services have called `Done`, and then at most one more than their lowest `Done`. It never goes back, not even in a restart.");

    public static readonly TimeRule MinRises = Rule.Within(
        "min-rises",
        "B",
        "Once every server has proposed after the last `Done`, `Min` is one more than the lowest `Done` on all servers within {}. A service need not repeat `Done` after a restart.",
        5.Seconds(),
        "min");

    public static readonly Rule Forgotten = Rule.Safety(
        "forgotten", "B", "`Status` returns `Forgotten` for the instances below `Min`, and only for them.");

    // 0. The limit allows for heartbeats.
    public static readonly AmountRule FinishedInstanceCalls = Rule.AtMost(
        "finished-instance-calls",
        "B",
        "If three servers start up to twenty decided or forgotten instances again, they make at most {} calls in the next 100 ms.",
        20,
        "budget");

    // 160
    public static readonly AmountRule SavedState = Rule.AtMost(
        "saved-state",
        "B",
        "A second after all but a few short instances were forgotten, a server's saved state has at most {} bytes.",
        1500);

    // ---- Part C --------------------------------------------------------------------------------------------------------------

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "C",
        "Each operation is executed once, at one instant between its call and its return, even if it was sent several times and to several servers. Keys and values can be any strings.",
        "not-linearizable");

    public static readonly Rule Minority = Rule.Safety(
        "minority",
        "C",
        "While none of the servers that a client reaches is connected with a majority, its operations don't return. This includes gets. A write returns only after Paxos has decided it.");

    // 0.005 s; 0.35 s while servers catch up
    public static readonly TimeRule Operation = Rule.Within(
        "operation",
        "C",
        "Without faults, an operation returns within {}, even if messages from and to its server take 5 ms.",
        5.Seconds(),
        "no-answer");

    // 147; 344 with a variant that polls every 5 ms
    public static readonly AmountRule FiftyOperations = Rule.AtMost(
        "fifty-operations", "C", "With three servers, fifty operations, one after the other, take at most {} ms.", 2000, "slow-operations");

    // 0.010 s
    public static readonly TimeRule OperationWithSlowMinority = Rule.Within(
        "operation-with-slow-minority",
        "C",
        "If the messages of a minority take seconds, an operation at another server returns within {}. The clerk is first given time to find such a server.",
        2.Seconds(),
        "slow-operations");

    // 1.02 s. The slowest clerk spends 7 s with two servers that can't answer.
    public static readonly TimeRule OtherServer = Rule.Within(
        "other-server",
        "C",
        "If a minority can't answer, an operation returns within {}, even if its clerk asks these servers first.",
        8.Seconds(),
        "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // 0.24 s
    public static readonly TimeRule Throughput = Rule.Within(
        "throughput",
        "C",
        "With five servers, ten continuously busy clients complete eighty operations within {}.",
        5.Seconds(),
        "slow-operations");

    public static readonly TimeRule AnswerAfterFaults = Rule.Within(
        "answer-after-faults",
        "C",
        "After the end of all faults, each operation returns within {}, even one that was already under way. The same holds if a minority stays down or cut off, or if the client reaches only one server of a connected majority.",
        20.Seconds(),
        "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // The reference needs 3.4 s.
    public static readonly AmountRule WorkDuringFaults = Rule.AtLeast(
        "work-during-faults",
        "C",
        "During intermittent faults, the clients together complete at least {} operations in a minute, and three times as many if messages are only lost.",
        10,
        "no-answer") with
    {
        OnlyStaged = "The faults of a plan may leave no time in which a majority works.",
    };

    // Bad links may lose half of their messages, and a call to a paused server may take ten seconds.
    public static readonly TimeRule LastingFaults = Rule.Within(
        "lasting-faults",
        "C",
        "Instances are also decided, and operations return, within {} if a minority stays paused, or if the links of one server keep losing up to half of their messages.",
        40.Seconds(),
        "no-decision") with
    {
        IsAdvice = true,
    };

    // 2.7. DSLabs allows as many messages.
    public static readonly AmountRule OperationCalls = Rule.AtMost(
        "operation-calls",
        "C",
        "If operations don't overlap, each costs at most {} calls for each server. The calls of clients count, too.",
        15,
        "budget");

    // 7.4
    public static readonly AmountRule ConcurrentOperationCalls = Rule.AtMost(
        "concurrent-operation-calls",
        "C",
        "With five servers and ten continuously busy clients, an operation costs at most {} calls for each server.",
        25,
        "budget");

    public static readonly TimeRule IdleServersLearn = Rule.Within(
        "idle-servers-learn",
        "C",
        "A server without clients learns the decisions that it has missed. Once it has heard of the instance or of a later decision, it may take at most {} for each.",
        20.Seconds(),
        "saved-state");

    // 0. The limit allows for heartbeats.
    public static readonly AmountRule IdleCalls = Rule.AtMost(
        "idle-calls", "C", "In a second without client requests, up to five servers make at most {} calls.", 300, "budget");

    // 578
    public static readonly AmountRule ServiceState = Rule.AtMost(
        "service-state",
        "C",
        "Long values are freed. Once ten short operations have followed them and three seconds have passed, the saved state has at most "
        + "{} bytes, without the snapshot. This also holds if another server has rejoined just before these operations.",
        20_000,
        "saved-state") with
    {
        LoosenedIn = "1.15.0",
    };

    // 199
    public static readonly AmountRule SnapshotSize = Rule.AtMost(
        "snapshot-size",
        "C",
        "A snapshot of a few short values has at most {} bytes, however many operations there were.",
        1500,
        "saved-state");
}
