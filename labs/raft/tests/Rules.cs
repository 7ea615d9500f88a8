namespace Labs.RaftLab.Tests;

/// <summary>The demands of the handout. All times are virtual. The brackets show the reference's worst value in a soak.</summary>
internal static class Rules
{
    /// <summary>The time in which a server must meet <see cref="SavedState"/>.</summary>
    public const int SavedStateSeconds = 1;

    /// <summary>The most heartbeats that the leader of three servers may send in a second, to both followers together.</summary>
    public const int HeartbeatsOfThree = 40;

    // ---- Part A --------------------------------------------------------------------------------------------------------------

    public static readonly Rule OneLeader = Rule.Safety(
        "one-leader", "A", "A term has at most one leader. This also holds if servers restart.", "two-leaders");

    public static readonly Rule Elected = Rule.Safety(
        "elected", "A", "A server leads only if a majority has voted for it in its term.", "not-elected");

    public static readonly Rule Terms = Rule.Safety("terms-grow", "A", "A server's term never goes back, even if it restarts.", "terms");

    // 6.5840 allows the same. (1.40 s)
    public static readonly TimeRule Election = Rule.Within(
        "election", "A", "Once a majority is up and connected, its servers agree on one leader within {}.", 5.Seconds(), "no-leader") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // (2.64 s)
    public static readonly TimeRule LongElection = Rule.Within(
        "long-election",
        "A",
        "A connected majority has {} to agree on a leader if messages are lost, if its logs can differ, or after the faults of a search.",
        10.Seconds(),
        "no-leader") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // (0.11 s)
    public static readonly TimeRule StepDown = Rule.Within(
        "step-down",
        "A",
        "An old leader stops leading within {}, once it can learn of a newer term from a request or a reply.",
        2.Seconds());

    public static readonly Rule KeepsTerm = Rule.Progress(
        "keeps-term",
        "A",
        "A leader keeps its term as long as it can reach a majority and nothing else is wrong. A server that restarts, steps down, misses "
        + "a message or replies slowly must not depose it: that server waits a whole election timeout, and the leader keeps sending it "
        + "heartbeats, however long it was silent.",
        "needless-election");

    public static readonly AmountRule ShortCuts = Rule.AtLeast(
        "short-cuts",
        "A",
        "The tests cut the leader off 20 times, for 90 ms each. It keeps its term at least {} times, or does so in a second try with cuts "
        + "of 45 ms.",
        18,
        "needless-election") with
    {
        LoosenedIn = "1.15.0",
        OnlyStaged = "it counts the outcomes of twenty equal faults",
    };

    // 6.5840 allows the same.
    public static readonly AmountRule FirstElection = Rule.AtMost(
        "first-election", "A", "Three servers need at most {} requests for each attempt to elect their first leader.", 30, "budget") with
    {
        LoosenedIn = "1.14.0",
        OnlyStaged = "no fault can come before the first election",
    };

    // 6.5840 allows the same.
    public static readonly AmountRule IdleRequests = Rule.AtMost(
        "idle-requests",
        "A",
        "Without faults and commands, a group sends at most {} requests a second for each of its servers.",
        20,
        "budget");

    // ---- Part B --------------------------------------------------------------------------------------------------------------

    public static readonly Rule SameCommands = Rule.Safety(
        "same-commands", "B", "All servers apply the same command, with the same term, at each index.", "servers-disagree");

    public static readonly Rule InOrder = Rule.Safety(
        "in-order", "B", "After each start, a server applies one index after the other, and each one once.", "applied-out-of-order");

    public static readonly Rule OnlyProposed = Rule.Safety(
        "only-proposed",
        "B",
        "A server applies only proposed commands, unchanged, at the index and term that `Propose` returned. Raft adds no entries.",
        "never-proposed");

    public static readonly Rule Proposals = Rule.Safety(
        "proposals", "B", "A leader's `Propose` returns the next index of its log, and its term. Any other server returns `null`.");

    public static readonly Rule Majority = Rule.Safety(
        "majority", "B", "A command is applied only if a majority has it, and no later leader can replace it.", "not-committed");

    public static readonly Rule LeaderComplete = Rule.Safety(
        "leader-complete", "B", "A leader has every entry that was committed in an earlier term.", "leader-completeness");

    // (0.10 s; 0.15 s with a slow minority)
    public static readonly TimeRule Commit = Rule.Within(
        "commit",
        "B",
        "While a leader keeps its term, the servers with good links to it apply a command within {}, if they are a majority. This holds "
        + "even if 25 commands are proposed at the same instant, and each message takes 30 ms. For more commands, `catch-up` applies.",
        1.Seconds(),
        "no-agreement");

    // 6.5840 allows the same. (4.15 s)
    public static readonly TimeRule Agreement = Rule.Within(
        "agreement",
        "B",
        "Once a majority is up and connected, its servers apply a new command within {}. This includes the election, and holds even if "
        + "one message in ten is lost, or a follower's clock runs at a tenth of its speed.",
        10.Seconds(),
        "no-agreement") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    public static readonly TimeRule CatchUp = Rule.Within(
        "catch-up",
        "B",
        "Without a new command, all servers apply the commands that their leader has applied, or has accepted in its term. They have {} "
        + "for that. A search adds 20 s, and another 20 s for every 50 commands that it has proposed.",
        10.Seconds(),
        "no-agreement") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // A heartbeat can repeat a command that is under way. If timers tick together, that happens to each of the ten.
    public static readonly AmountRule CommandBytes = Rule.AtMost(
        "command-bytes",
        "B",
        "Three servers send at most {} bytes for ten commands of 5,000 bytes. One copy for each follower takes a third of that.",
        300_000,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    // 6.5840 allows the same, but with the heartbeats. Here, they can use up the whole limit in the time that Commit allows.
    public static readonly AmountRule BurstRequests = Rule.AtMost(
        "burst-requests",
        "B",
        "Three servers need at most {} requests for twelve commands that arrive together, "
        + $"plus {HeartbeatsOfThree} a second for heartbeats.",
        42,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    public static readonly AmountRule CatchUpBytes = Rule.AtMost(
        "catch-up-bytes",
        "B",
        "A follower that lacks up to three commands of 300 bytes gets them from the next leader with at most {} bytes in total, however long "
        + "the log is. In part C, this also holds after all servers have restarted.",
        9000,
        "budget");

    public static readonly AmountRule StalledRequests = Rule.AtMost(
        "stalled-requests", "B", "Up to five servers without a connected majority send at most {} requests in 8 s.", 2000, "budget");

    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "B",
        "All servers apply a new command within {}, even if the messages of one server keep taking 120 ms, or half of them are lost.",
        30.Seconds()) with
    {
        IsAdvice = true,
    };

    // ---- Parts C and D -------------------------------------------------------------------------------------------------------

    public static readonly Rule Saved = Rule.Safety(
        "saved", "C", "A command is applied only after a majority has saved it, so it survives a crash of all servers.", "not-committed");

    public static readonly Rule Snapshots = Rule.Safety(
        "snapshots",
        "D",
        "A service gets only snapshots that a service has made, with their index and term. It gets none that is older than its own state, "
        + "and nothing before your constructor has returned.");

    // 6.5840 allows the same. (180)
    public static readonly AmountRule SavedState = Rule.AtMost(
        "saved-state",
        "D",
        "If the service takes a snapshot at least every ten commands, the saved state shrinks to {} bytes or less within "
        + $"{SavedStateSeconds} s. The snapshot doesn't count. This also holds while another server is down, or commands keep arriving.",
        2000,
        "budget") with
    {
        LoosenedIn = "1.9.0",
    };

    public static readonly AmountRule SnapshotOnce = Rule.AtMost(
        "snapshot-once",
        "D",
        "A follower doesn't get the same snapshot again and again. With a snapshot of 20,000 bytes, catching up costs at most {} times "
        + "that size, or twice as much if the leader changes.",
        5,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    // The sentence states bytes. The limit is 1, and each scenario multiplies it by the bytes that it allows.
    public static readonly AmountRule NeedlessSnapshot = Rule.AtMost(
        "needless-snapshot",
        "D",
        "A follower that can be served from the log gets no snapshot. The tests use snapshots of 20,000 bytes, and count all bytes that "
        + "the group sends. It may send {} bytes in 2 s without commands, or while a follower catches up with one command. "
        + "It may send 60,000 bytes in 8 s without commands, and 80,000 bytes for twelve short commands.",
        20_000,
        "budget").Plus(1 - 20_000);

    // ---- Part E --------------------------------------------------------------------------------------------------------------

    public static readonly Rule ReadIndex = Rule.Safety(
        "read-index",
        "E",
        "Only a leader returns a read index. It is committed, and at least as high as every index that was committed before the call. "
        + "Without leases, the leader must hear from a majority after the call.",
        "wrong-read-index");

    // (0.04 s)
    public static readonly TimeRule Read = Rule.Within(
        "read",
        "E",
        "While a majority is up and no message is lost or late, a read returns within {}. A leader that has committed an entry of its term "
        + "then returns an index.",
        1.Seconds(),
        "no-read-index");

    // A call that began before can take 10 s. (2.10 s)
    public static readonly TimeRule ReadAfterFaults = Rule.Within(
        "read-after-faults",
        "E",
        "Within {} after the end of all faults, every read has returned, and a leader returns an index again.",
        15.Seconds(),
        "no-read-index") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // Heartbeats alone can take 42 requests in the time that Read allows. (4)
    public static readonly AmountRule ReadRequests = Rule.AtMost(
        "read-requests",
        "E",
        "Three servers whose messages take 10 ms need at most {} requests, including heartbeats, for 100 reads within 10 ms.",
        50,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    public static readonly AmountRule ReadSaves = Rule.AtMost(
        "read-saves", "E", "A hundred reads cause {} saves on all servers. The heartbeats in that time count, too.", 0, "budget");

    // (0)
    public static readonly AmountRule LeaseReads = Rule.AtMost(
        "lease-reads",
        "E",
        "With leases, at most {} of 100 reads take a round trip or longer. The reads are 20 ms apart, and messages take 5 ms.",
        25,
        "budget");

    public static readonly TimeRule LeaseElection = Rule.Within(
        "lease-election",
        "E",
        "With leases, a new leader is elected within {}, even if it needs the vote of the only follower that the old one still reaches.",
        20.Seconds(),
        "no-leader") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // ---- Part F --------------------------------------------------------------------------------------------------------------

    public static readonly Rule TransferAnswers = Rule.Safety(
        "transfer-answers",
        "F",
        "`TransferLeadership` returns `true` if the server leads and the target is another member; it may refuse only during an earlier "
        + "transfer. Otherwise it returns `false`. During a transfer, `Propose` returns `null`.",
        "transfers");

    // (0.11 s)
    public static readonly TimeRule Transfer = Rule.Within(
        "transfer",
        "F",
        "Without faults, the target is the next leader within {}, even if it has just restarted, lacks 20 commands or needs a snapshot, "
        + "or if messages take 40 ms.",
        1.Seconds(),
        "transfers");

    // (0.61 s)
    public static readonly TimeRule GiveUp = Rule.Within(
        "give-up", "F", "A leader whose target is down accepts commands again within {}.", 5.Seconds(), "transfers");

    // ---- Part G --------------------------------------------------------------------------------------------------------------

    public static readonly Rule SafeChange = Rule.Safety(
        "safe-change",
        "G",
        "A leader accepts a change only if it adds or removes one server, the previous change and an entry of the leader's term are "
        + "committed, and no transfer is under way.",
        "unsafe-change");

    public static readonly Rule Members = Rule.Safety(
        "members", "G", "A server's `Members` come from the newest change in its log, or from its snapshot if the log has none.", "wrong-members");

    // It can take several elections, because a newcomer may have a newer term, and a leader may have to remove itself first. (1.51 s)
    public static readonly TimeRule Change = Rule.Within(
        "change",
        "G",
        "A leader accepts every safe change. Once a majority of the members is connected, all members apply a command or a change within "
        + "{}. This includes elections.",
        20.Seconds(),
        "no-change") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    public static readonly TimeRule OwnRemoval = Rule.Within(
        "own-removal",
        "G",
        "Without faults, a leader that removes itself commits that and steps down within {}.",
        3.Seconds(),
        "no-change");
}
