namespace Labs.KvRaftLab.Tests;

/// <summary>The demands of the handout. All times are virtual. The brackets show the reference's worst value in 2,000 trials of each staged
/// scenario ('soak kv-raft --trials 2000').</summary>
internal static class Rules
{
    /// <summary>The time in which a server must meet <see cref="LogSize"/>.</summary>
    public const int LogSizeSeconds = 1;

    // ---- All parts -----------------------------------------------------------------------------------------------------------

    public static readonly Rule RaftContract = Rule.Safety(
        "raft-contract",
        "all",
        "Your Raft keeps its contract: all servers apply the same entries, one index after the other.",
        "the-raft-below");

    // Raft's own lab allows the same. (1.56 s)
    public static readonly TimeRule Election = Rule.Within(
        "election", "all", "Once a majority is up and connected, its servers agree on one leader within {}.", 5.Seconds(), "no-leader") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    public static readonly TimeRule WithoutMinority = Rule.Within(
        "without-minority",
        "all",
        "Whatever faults came before, a connected majority answers within {}, even if the other servers stay down, paused or cut off.",
        60.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // ---- Part A --------------------------------------------------------------------------------------------------------------

    public static readonly Rule SameCommands = Rule.Safety(
        "same-commands",
        "A",
        "All machines execute the same commands in the same order, unchanged. A command that is submitted once is executed at most once.",
        "machines-disagree");

    public static readonly Rule OwnAnswer = Rule.Safety(
        "own-answer",
        "A",
        "A caller gets `null`, or the machine's answer to its own command, once that is committed. A follower returns only `null`.",
        "wrong-answer");

    public static readonly Rule KeepsCallers = Rule.Safety(
        "keeps-callers",
        "A",
        "A leader never returns `null` during its term, so `SubmitAsync` has no timeout. Without a majority, its callers wait, even for "
        + "minutes.",
        "wrong-answer") with
    {
        LoosenedIn = "1.9.0",
    };

    // (0.07 s)
    public static readonly TimeRule Answer = Rule.Within(
        "fast-answer",
        "A",
        "While nothing is wrong, or only a minority of followers is slow, a command is answered within {}. The same limit holds for "
        + "200 commands at once. If a round trip between servers takes 30 ms, it holds for 50 commands at once.",
        1.Seconds(),
        "no-answer");

    // (1.12 s)
    public static readonly TimeRule Agreement = Rule.Within(
        "agreement",
        "A",
        "Once a majority is connected again, a new command is answered within {}, including elections and retries. In the same time, "
        + "earlier calls return, and all machines catch up.",
        10.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // 6.5840 allows the same. (0.15 s)
    public static readonly TimeRule Release = Rule.Within(
        "release",
        "A",
        "A follower returns `null` within {}. A deposed leader does the same for all waiting callers, once it can learn of the new leader.",
        1.Seconds(),
        "never-released") with
    {
        LoosenedIn = "1.9.0",
    };

    // (100)
    public static readonly AmountRule IdleWork = Rule.AtMost(
        "idle-work",
        "A",
        "Commands leave no timers or loops behind. The tests count how often the servers' code runs in 2 s of idle time, before and after "
        + "a hundred commands. The second count is at most {} % of the first.",
        200,
        "budget");

    public static readonly AmountRule EarlySnapshots = Rule.AtMost(
        "early-snapshots",
        "A",
        "For a hundred short commands, servers create {} snapshots if `logLimit` is 100,000 or more. In parts A and B, it is "
        + "`long.MaxValue`.",
        0,
        "budget");

    public static readonly TimeRule CatchUp = Rule.Within(
        "catch-up",
        "A",
        "Even if no new command comes after the faults, every machine executes within {} what the leader's machine has executed.",
        60.Seconds(),
        "no-answer") with
    {
        IsAdvice = true,
    };

    // ---- Part B --------------------------------------------------------------------------------------------------------------

    public static readonly Rule RightAnswer = Rule.Safety(
        "right-answer",
        "B",
        "Each operation returns the correct result for its key's current version. A get returns exactly the text that was put. Keys and values can "
        + "be any strings.",
        "wrong-answer");

    public static readonly Rule NewestValue = Rule.Safety(
        "newest-value",
        "B",
        "No answer is stale. It reflects all puts that had returned before the operation was called, whichever server answers.",
        "old-values");

    public static readonly Rule OneValue = Rule.Safety(
        "one-value", "B", "Each version of a key has one value. So at most one put with that version succeeds.", "one-version-one-value");

    public static readonly Rule Maybe = Rule.Safety(
        "maybe",
        "B",
        "A put that is refused is never executed. Suppose that a server reports a wrong version. If the clerk sent the put only once, it "
        + "returns `VersionMismatch`. If it sent the put several times, it returns `Maybe`, unless your servers remember their answers. "
        + "It never returns `Maybe` otherwise. Without faults, a clerk that knows the leader sends a put only once.");

    public static readonly Rule NeedsMajority = Rule.Safety(
        "needs-majority",
        "B",
        "The clerk never gives up. An operation doesn't return while its client can reach no server that is connected to a majority.",
        "minority");

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "B",
        "All clients see one copy: each operation takes effect once, at an instant between its call and its return.",
        "not-linearizable");

    // (0.003 s)
    public static readonly TimeRule Operation = Rule.Within(
        "fast-operation",
        "B",
        "While nothing is wrong, or only two followers of four are slow, an operation takes at most {}. The limit also holds for fifty "
        + "concurrent clients, even on one key, with a round trip of 30 ms between servers.",
        1.Seconds(),
        "no-answer");

    // 6.5840 allows the same. (265)
    public static readonly AmountRule PutTime = Rule.AtMost(
        "put-time", "B", "Two hundred puts, one after the other, take at most {} ms. That is 33 ms each.", 6660, "budget");

    // The election can end just after the clerk has gone back to the old leader. So this is Election plus Limits.SlowestResend. (1.31 s)
    public static readonly TimeRule Rerouted = Rule.Within(
        "leave-old-leader",
        "B",
        "If the client still reaches a leader that the other servers can't reach, an operation takes at most {}, including the election.",
        8.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // 6.5840 allows the same. (0.15 s)
    public static readonly TimeRule Rejoined = Rule.Within(
        "rejoin",
        "B",
        "If the client could reach only a minority or no server, its operation returns within {} once all are connected again. If the "
        + "minority's leader has stepped down, add the time for an election.",
        3.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // (1.17 s)
    public static readonly TimeRule AfterFaults = Rule.Within(
        "after-faults",
        "B",
        "Once all faults have ended, any operation returns within {}. This also holds after a crash or partition that leaves a "
        + "majority, even if the client reaches only the leader.",
        10.Seconds(),
        "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // The sentence states the highest number. The limit is 1, and each scenario multiplies it by its own number.
    public static readonly AmountRule UnderFaults = Rule.AtLeast(
        "under-faults",
        "B",
        "Within a minute, the clients together complete {} operations without faults, 30 with intermittent crashes or lost messages, "
        + "and 15 with intermittent partitions or pauses. Many scenarios ask for fewer.",
        40,
        "no-answer").Plus(1 - 40) with
    {
        LoosenedIn = "1.14.0",
        OnlyStaged = "the faults of a search can prevent all progress until they end",
    };

    // (50)
    public static readonly AmountRule RequestsToLeader = Rule.AtMost(
        "remember-leader", "B", "A clerk that knows the leader sends at most {} requests for 50 operations.", 60, "budget");

    // (180)
    public static readonly AmountRule RequestsWithoutLeader = Rule.AtMost(
        "pause-without-leader",
        "B",
        "In three seconds without a leader, a clerk sends at most {} requests to three servers, even if each call returns immediately.",
        600,
        "budget");

    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "B",
        "An operation returns within {}, even if the messages of one server keep taking 80 ms, or half of them are lost.",
        60.Seconds(),
        "no-answer") with
    {
        IsAdvice = true,
    };

    // ---- Parts C and D -------------------------------------------------------------------------------------------------------

    public static readonly Rule Snapshots = Rule.Safety(
        "snapshots", "C", "A machine gets only snapshots that a machine has created, and none that is older than its own state.");

    // 6.5840 allows the same at 600 bytes, and twice as much at 1,000. (612; 1,048; 2,036)
    public static readonly AmountRule LogSize = Rule.AtMost(
        "log-size",
        "C",
        "While its commands are committed, a server's saved state shrinks to {} bytes or less within "
        + $"{LogSizeSeconds} s, if `logLimit` is 600 or less. The limit is 4,000 bytes if `logLimit` is 1,000, and 6,000 if it is 2,000.",
        2000,
        "budget") with
    {
        LoosenedIn = "1.9.0",
    };

    // 6.5840 allows the same. (88)
    public static readonly AmountRule SnapshotSize = Rule.AtMost(
        "snapshot-size", "C", "A snapshot of two short keys has at most {} bytes, however many operations there were.", 500, "budget") with
    {
        OnlyStaged = "the limit holds for two short keys and one clerk, and a search has more of both",
    };

    // (3)
    public static readonly AmountRule FewSnapshots = Rule.AtMost(
        "few-snapshots",
        "C",
        "For 200 short commands, three servers call `Snapshot` at most {} times if `logLimit` is 2,000.",
        150,
        "budget") with
    {
        OnlyStaged = "in a search, logLimit is so small that a snapshot after each command can be right",
    };

    // (1)
    public static readonly AmountRule EntriesForGets = Rule.AtMost(
        "gets-without-log",
        "D",
        "Servers ask Raft for read indexes. Fifty gets of one client add at most {} entries to the log, even right after an election.",
        5,
        "budget");

    /// <summary>The rule for the saved state if a snapshot is due at 1,000 bytes.</summary>
    public static AmountRule LogSizeAt1000 => LogSize.Times(2);

    /// <summary>The rule for the saved state if a snapshot is due at 2,000 bytes.</summary>
    public static AmountRule LogSizeAt2000 => LogSize.Times(3);

    /// <summary>Returns the rule that a check of the history belongs to.</summary>
    public static Rule OfHistory(string check) => check switch
    {
        "old-values" or "lost-keys" => NewestValue,
        "one-version-one-value" => OneValue,
        "maybe" or "done-or-not" => Maybe,
        "answer-from-nowhere" => NeedsMajority,
        "not-linearizable" => Linearizable,
        "no-answer" => AfterFaults,
        _ => RightAnswer,
    };
}
