namespace Labs.ShardKvLab.Tests;

/// <summary>The demands of the handout. A comment gives the reference's worst value in 30 trials of each staged scenario ('soak shard-kv
/// --trials 30').</summary>
internal static class Rules
{
    /// <summary>The time in which a server must meet <see cref="DiskAfterMove"/>.</summary>
    public const int DiskSeconds = 1;

    // Two leaders send each of their two followers as many as the README of Raft allows.
    private const int HeartbeatsPerSecond = 2 * 2 * 20;

    public static readonly Rule OneCopy = Rule.Safety(
        "one-copy",
        "all",
        "Gets and puts are linearizable, even while shards move: no key or put is lost, and no get returns an old or invented value.",
        "not-linearizable");

    public static readonly Rule Maybe = Rule.Safety(
        "maybe",
        "all",
        "A put that is refused was not executed. A put returns `Maybe` only if a request got no answer from its group, and a resend has "
            + "found another version. If a group says that it doesn't serve the shard, or that the key is locked, that is an answer. "
            + "As in `kv-raft`, the tests tolerate a wrong `VersionMismatch` if the network duplicates requests.");

    public static readonly Rule OneOwner = Rule.Safety(
        "one-owner",
        "all",
        "A shard has one owner at a time, and only this group answers for it. A change waits for each group that gives or takes a shard.",
        "two-owners");

    public static readonly Rule RightConfiguration = Rule.Safety(
        "right-configuration",
        "all",
        "When a change or a recovery returns, its configuration is stored. `QueryAsync` returns the last one whose change is complete.",
        "wrong-configuration");

    // 0.6 s
    public static readonly TimeRule Election = Rule.Within(
        "leader",
        "all",
        "A group has a leader {} after its start, the crash of its leader, or the end of all faults.",
        5.Seconds(),
        "the-labs-below") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
        OnlyStaged = "A search waits only for operations and changes, so it reports a group without a leader by their limits.",
    };

    // 0.102 s
    public static readonly TimeRule Operation = Rule.Within(
        "fast-operation",
        "A",
        "While nothing is wrong with its groups, an operation or an uncontended transaction takes at most {}. This also holds if its "
        + "shard has moved away from a group that is down now. If it waits for a change, its time begins when the change returns.",
        2.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // 0.046 s
    public static readonly TimeRule UndisturbedOperation = Rule.Within(
        "staying-shard",
        "A",
        "An operation on a shard that is not moving takes at most {}, even while a change waits for a group that is down.",
        1.Seconds(),
        "no-answer");

    // 0.935 s
    public static readonly TimeRule Rerouted = Rule.Within(
        "new-leader",
        "A",
        "An operation takes at most {} if its group loses its leader, or if old commands of a controller arrive late. Its time starts "
        + "again when a change returns.",
        6.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // 0.713 s, including the election in a new group
    public static readonly TimeRule Change = Rule.Within(
        "fast-change",
        "A",
        "Once all groups are up and connected, a change takes at most {}, however long it has waited for a group before.",
        10.Seconds(),
        "no-change") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // 8.7 s for four controllers. One that waits a second before it repeats an order, and moves one shard at a time, can need over 30 s.
    public static readonly TimeRule SlowChange = Rule.Within(
        "slow-change",
        "A",
        "A change or an operation takes at most {} while messages are lost or delayed, a minority of each group is unreachable, or "
        + "several controllers work at once. If many messages are seconds late, a change has four times as long.",
        120.Seconds(),
        "no-change") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // 2.1 s
    public static readonly TimeRule AfterFaults = Rule.Within(
        "after-faults",
        "A",
        "Without faults, or once they have ended, each operation and change returns within {}. This also holds if 24 clients wait for "
        + "one group that needs 10 ms for each command.",
        20.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "A",
        "If a client's messages keep taking up to 150 ms each way, or half of them are lost, it still gets an answer within {}.",
        120.Seconds(),
        "no-answer") with
    {
        IsAdvice = true,
    };

    public static readonly Rule RememberLeader = Rule.Safety(
        "remember-leader",
        "A",
        "A clerk remembers which server of each group answered last, and asks it first. It may forget these servers only when it finds "
            + "a new configuration. While nothing is wrong, a clerk that knows the leader returns `VersionMismatch` for a wrong version, "
            + "and not `Maybe`.") with
    {
        OnlyStaged = "In a search, a clerk can seldom be sure that the server which answered last still leads.",
    };

    // 57
    public static readonly AmountRule CallsOfMove = Rule.AtMost(
        "move-requests",
        "A",
        $"While 6 shards move, all nodes send at most {{}} requests, plus {HeartbeatsPerSecond} a second for heartbeats.",
        400,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    // 95,814
    public static readonly AmountRule BytesOfMove = Rule.AtMost(
        "move-bytes", "A", "While 12 values of 1,000 bytes move, all nodes send at most {} bytes.", 300_000, "budget") with
    {
        OnlyStaged = "Most of these bytes are Raft's copies, and a search makes Raft send more snapshots than the limit allows for.",
    };

    // 16,328
    public static readonly AmountRule DiskAfterMove = Rule.AtMost(
        "disk",
        "A",
        "After a move, a server that serves 12 values of 1,000 bytes has at most {} bytes on its disk, if a snapshot is due at 4,000. "
        + $"The tests put each value twice more, and then wait {DiskSeconds} s.",
        24_000,
        "budget");

    public static readonly AmountRule CallsOfWaiting = Rule.AtMost(
        "waiting-requests", "A", "While a client waits 2 s for a moving shard, all nodes send at most {} requests.", 2000, "budget");

    // A clerk that pauses for 100 ms between two requests keeps no group busy. Four times as many clients then do a little less than four
    // times as much.
    public static readonly AmountRule Speedup = Rule.AtLeast(
        "speedup",
        "A",
        "If each group executes only 100 commands a second, eight groups do at least {} times as many operations as one.",
        3,
        "one-group-does-it-all") with
    {
        LoosenedIn = "1.15.0",
        OnlyStaged = "It needs eight groups and 24 clients, and a search has three of each.",
    };

    // 0.7 s
    public static readonly TimeRule TakesOver = Rule.Within(
        "takes-over",
        "C",
        "A controller that finds an unfinished change completes it first, even if the original controller stays paused or cut off. It needs "
            + "no call of `RecoverAsync`. Once all groups are up, this takes at most {}.",
        10.Seconds(),
        "no-change") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
        OnlyStaged = "A search resumes every controller before it demands progress.",
    };

    public static readonly Rule AllOrNothing = Rule.Safety(
        "all-or-nothing",
        "D",
        "`PutAllAsync` executes all of its puts or none. It fails only if a version is wrong, or if it conflicts with another client.",
        "several-puts");

    public static readonly Rule Serializable = Rule.Safety(
        "serializable", "D", "Each get, put and transaction takes effect at one instant during its call.", "not-serializable");

    // 2.8 s
    public static readonly TimeRule OldLocks = Rule.Within(
        "old-locks",
        "D",
        "If a silent client has locked up to six keys, another client can use all of them within {}. Clients that compete for keys have "
        + "the same time.",
        30.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    public static readonly AmountRule CallsForLocks = Rule.AtMost(
        "lock-requests", "D", "While a client waits for locked keys, all nodes send at most {} requests a second.", 1000, "budget");

    public static readonly AmountRule Transactions = Rule.AtLeast(
        "enough-transactions",
        "D",
        "Five clients that share six keys do at least {} successful transactions if messages are lost, twice as many if leaders crash, and "
            + "otherwise three times as many. They have until 60 s after the last fault.",
        5,
        "no-answer") with
    {
        OnlyStaged = "The clients of a search don't repeat their transactions.",
    };

    /// <summary>The rule for the first operations after groups have joined, when a clerk also has to find each leader (0.074 s).</summary>
    public static TimeRule FirstOperation => Operation.Plus(3.Seconds());

    /// <summary>The rule for a change while up to two messages in three are seconds late.</summary>
    /// <remarks>A controller that waits only 300 ms can then need 9 s for an average order, and may send 18, one after the other.</remarks>
    public static TimeRule ChangeWithLateMessages => SlowChange.Plus(3 * SlowChange.Limit);

    /// <summary>The rule for a wrong answer to a single operation.</summary>
    public static Rule RightAnswer => OneCopy.WithHints("wrong-answer");

    /// <summary>Returns <see cref="CallsOfMove"/> for a move that has taken this time.</summary>
    public static AmountRule CallsOfMoveIn(TimeSpan time) => CallsOfMove.Plus(HeartbeatsPerSecond * (time.Ticks / TimeSpan.TicksPerSecond));

    /// <summary>Returns the rule that a check of the history belongs to.</summary>
    public static Rule OfHistory(string check) => check switch
    {
        "maybe" or "done-or-not" => Maybe,
        "no-answer" => Operation,
        "lost-keys" or "old-values" or "one-version-one-value" or "not-linearizable" => OneCopy.WithHints(check),
        _ => RightAnswer,
    };
}
