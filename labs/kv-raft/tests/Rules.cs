namespace Labs.KvRaftLab.Tests;

/// <summary>The requirements that a student's solution must meet, each defined once for both the README and the tests.</summary>
/// <remarks>
/// <para>Take <see cref="PutTime"/>. Its limit, 6660, replaces <c>{}</c> in its text, and the result becomes a row in the README's table
/// for part B. A scenario passes its measurement to <c>Rules.PutTime.Check</c>. If that fails, the report cites the id, and links to the
/// section of FAILURES.md that <c>hints</c> names. Without <c>hints</c>, the id names the section. All times are virtual.</para>
/// <para>When you change a rule:</para>
/// <list type="bullet">
/// <item>Keep its id, because course settings and the files of known bugs refer to rules by id.</item>
/// <item>A new limit changes only the <c>{}</c>. Keep the plain numbers in the text in step with the scenarios by hand.</item>
/// </list>
/// <para>In the comments, "Reference" is the reference solution's worst value in 2,000 trials of each scripted scenario. It shows how much
/// slack a limit leaves. 6.5840 is MIT's course in distributed systems. The <i>clerk</i> is the student's client library.</para>
/// </remarks>
internal static class Rules
{
    /// <summary>How long a server's saved state may stay above <see cref="LogSize"/> before the check fails.</summary>
    public const int LogSizeSeconds = 1;

    // ---- All parts -----------------------------------------------------------------------------------------------------------

    public static readonly Rule RaftContract = Rule.Safety(
        id: "raft-contract",
        table: "all",
        "Your Raft keeps its contract: all servers apply the same entries, one index after the other.",
        hints: "the-raft-below");

    // The same limit as in the Raft lab. Reference: 1.56 s.
    public static readonly TimeRule Election = Rule.Within(
        id: "election",
        table: "all",
        "Once a majority is up and connected, its servers agree on one leader within {}.",
        5.Seconds(),
        hints: "no-leader") with
    {
        AllowsForElections = true, // The time starts again whenever an election fails.
        LoosenedIn = "1.14.0",
    };

    public static readonly TimeRule WithoutMinority = Rule.Within(
        id: "without-minority",
        table: "all",
        "Whatever faults came before, a connected majority answers within {}, even if the other servers stay down, paused or cut off.",
        60.Seconds(),
        hints: "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // ---- Part A: the replicated state machine --------------------------------------------------------------------------------

    public static readonly Rule SameCommands = Rule.Safety(
        id: "same-commands",
        table: "A",
        "The state machines of all servers execute the same commands, unchanged and in the same order. A command that is submitted "
        + "once is executed at most once.",
        hints: "machines-disagree");

    public static readonly Rule OwnAnswer = Rule.Safety(
        id: "own-answer",
        table: "A",
        "`SubmitAsync` returns either `null` or the state machine's answer to the caller's own command. It may return that answer "
        + "only after the command is committed. On a follower, it always returns `null`.",
        hints: "wrong-answer");

    public static readonly Rule KeepsCallers = Rule.Safety(
        id: "keeps-callers",
        table: "A",
        "As long as a server remains the leader of its term, `SubmitAsync` must not return `null`, so it can't have a timeout. If the "
        + "leader can't reach a majority, its callers keep waiting, even for minutes.",
        hints: "wrong-answer") with
    {
        LoosenedIn = "1.9.0",
    };

    // Reference: 0.07 s.
    public static readonly TimeRule Answer = Rule.Within(
        id: "fast-answer",
        table: "A",
        "While nothing is wrong, a command must be answered within {}. This also holds if some followers are slow, as long as they "
        + "are a minority of the group. It holds even if 200 commands are submitted at once. If a round trip between servers takes 30 "
        + "ms, it must still hold for 50 commands at once.",
        1.Seconds(),
        hints: "no-answer");

    // Reference: 1.12 s.
    public static readonly TimeRule Agreement = Rule.Within(
        id: "agreement",
        table: "A",
        "Once a majority is connected again, a new command must be answered within {}, including elections and retries. Within the "
        + "same time, all earlier calls of `SubmitAsync` must return, and all state machines must catch up.",
        10.Seconds(),
        hints: "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // The same limit as in 6.5840. Reference: 0.15 s.
    public static readonly TimeRule Release = Rule.Within(
        id: "release",
        table: "A",
        "On a follower, `SubmitAsync` must return `null` within {}. A leader that has been replaced must return `null` to all its "
        + "waiting callers just as quickly. That time starts once the old leader can learn of the new one, for example when a partition "
        + "ends.",
        1.Seconds(),
        hints: "never-released") with
    {
        LoosenedIn = "1.9.0",
    };

    // Reference: 100 %.
    public static readonly AmountRule IdleWork = Rule.AtMost(
        id: "idle-work",
        table: "A",
        "A finished command must leave no timer or loop running. The tests count how often the servers' code runs in 2 s of idle "
        + "time, once before and once after a hundred commands. The second count may be at most {} % of the first.",
        limit: 200,
        hints: "budget");

    public static readonly AmountRule EarlySnapshots = Rule.AtMost(
        id: "early-snapshots",
        table: "A",
        "A snapshot is due when Raft's saved state reaches `logLimit` bytes (see part C). If `logLimit` is 100,000 or more, a hundred "
        + "short commands are too few for that, so the servers must take {} snapshots. In parts A and B, `logLimit` is `long.MaxValue`.",
        limit: 0,
        hints: "budget");

    public static readonly TimeRule CatchUp = Rule.Within(
        id: "catch-up",
        table: "A",
        "Suppose that the faults have ended, but no new command arrives. Every state machine should still catch up with the leader's "
        + "state machine within {}.",
        60.Seconds(),
        hints: "no-answer") with
    {
        IsAdvice = true, // Breaking the rule only gives a warning, unless a course demands the rule.
    };

    // ---- Part B: the key/value service ---------------------------------------------------------------------------------------

    public static readonly Rule RightAnswer = Rule.Safety(
        id: "right-answer",
        table: "B",
        "Each operation returns the correct result for its key's current version. A get returns exactly the text that was put. Keys and values can "
        + "be any strings.",
        hints: "wrong-answer");

    public static readonly Rule NewestValue = Rule.Safety(
        id: "newest-value",
        table: "B",
        "No answer may be stale, whichever server gives it. An answer must reflect every put that had returned before the operation "
        + "was called.",
        hints: "old-values");

    public static readonly Rule OneValue = Rule.Safety(
        id: "one-value",
        table: "B",
        "Each version of a key has one value. So at most one put with that version succeeds.",
        hints: "one-version-one-value");

    public static readonly Rule Maybe = Rule.Safety(
        id: "maybe",
        table: "B",
        "A put that the clerk reports as refused is never executed. When a server reports a wrong version, the clerk returns "
        + "`VersionMismatch` if it sent the put only once, and `Maybe` if it sent the put more than once. (If your servers remember the "
        + "result of each put, the clerk may return that result instead of `Maybe`.) No other put may return `Maybe`. Without faults, a "
        + "clerk that knows the leader sends each put only once.");

    public static readonly Rule NeedsMajority = Rule.Safety(
        id: "needs-majority",
        table: "B",
        "The clerk never gives up. An operation must keep waiting until its client can reach a server that is connected to a majority.",
        hints: "minority");

    public static readonly Rule Linearizable = Rule.Safety(
        id: "linearizable",
        table: "B",
        "All clients see one copy: each operation takes effect once, at an instant between its call and its return.",
        hints: "not-linearizable");

    // Reference: 0.003 s.
    public static readonly TimeRule Operation = Rule.Within(
        id: "fast-operation",
        table: "B",
        "While nothing is wrong, an operation must return within {}. This also holds if two followers in a group of five servers are "
        + "slow. It holds for fifty concurrent clients, too, even if they share one key and a round trip between servers takes 30 ms.",
        1.Seconds(),
        hints: "no-answer");

    // The same limit as in 6.5840. Reference: 265 ms.
    public static readonly AmountRule PutTime = Rule.AtMost(
        id: "put-time",
        table: "B",
        "Two hundred puts, one after the other, take at most {} ms. That is 33 ms each.",
        limit: 6660,
        hints: "budget");

    // In the worst case, the election ends just after the clerk has gone back to the old leader, so the clerk loses one more timeout and
    // pause. The limit is therefore Election plus Limits.SlowestResend. Reference: 1.31 s.
    public static readonly TimeRule Rerouted = Rule.Within(
        id: "leave-old-leader",
        table: "B",
        "If the leader is cut off from the other servers but the client still reaches it, an operation must return within {}. This "
        + "includes the time to elect a new leader.",
        8.Seconds(),
        hints: "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // The same limit as in 6.5840. Reference: 0.15 s.
    public static readonly TimeRule Rejoined = Rule.Within(
        id: "rejoin",
        table: "B",
        "Suppose that an operation is waiting because its client is cut off, alone or with a minority of the servers. Once everything "
        + "is connected again, the operation must return within {}. If a leader was cut off with the client and has stepped down, its "
        + "return can cause an election, so the tests add 5 s.",
        3.Seconds(),
        hints: "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.15.0",
    };

    // Reference: 1.17 s.
    public static readonly TimeRule AfterFaults = Rule.Within(
        id: "after-faults",
        table: "B",
        "Once all faults have ended, every operation must return within {}. If a crash or a partition leaves a majority connected, "
        + "operations must meet this limit without waiting for the fault to end. This holds even if the client can reach only the "
        + "leader.",
        10.Seconds(),
        hints: "no-answer") with
    {
        AllowsForElections = true,
        LoosenedIn = "1.14.0",
    };

    // The README must show 40, the most operations that any scenario requires, but each scenario checks a number of its own:
    // 1. AtLeast writes 40 into the text.
    // 2. Plus(1 - 40) lowers the checked limit to 1, and leaves the text alone.
    // 3. A scenario that requires 15 operations checks UnderFaults.Times(15).
    public static readonly AmountRule UnderFaults = Rule.AtLeast(
        id: "under-faults",
        table: "B",
        "Without faults, the clients together must complete {} operations within a minute. If crashes or lost messages come and go, "
        + "they must complete 30. If partitions or pauses come and go, they must complete 15. Many scenarios ask for fewer.",
        limit: 40,
        hints: "no-answer").Plus(1 - 40) with
    {
        LoosenedIn = "1.14.0",
        // Only scripted ("staged") scenarios check this rule. The string says why the randomized ones ("searches") can't.
        OnlyStaged = "the faults of a search can prevent all progress until they end",
    };

    // Reference: 50 requests.
    public static readonly AmountRule RequestsToLeader = Rule.AtMost(
        id: "remember-leader",
        table: "B",
        "A clerk that knows the leader sends at most {} requests for 50 operations.",
        limit: 60,
        hints: "budget");

    // Reference: 180 requests.
    public static readonly AmountRule RequestsWithoutLeader = Rule.AtMost(
        id: "pause-without-leader",
        table: "B",
        "While a group of three servers has no leader, a clerk may send at most {} requests in 3 s. This holds even if each call "
        + "returns immediately.",
        limit: 600,
        hints: "budget");

    public static readonly TimeRule BadLinks = Rule.Within(
        id: "bad-links",
        table: "B",
        "Even if one server's messages keep taking 80 ms, or half of them are lost, an operation should return within {}.",
        60.Seconds(),
        hints: "no-answer") with
    {
        IsAdvice = true,
    };

    // ---- Parts C and D: snapshots, and gets that bypass the log --------------------------------------------------------------

    public static readonly Rule Snapshots = Rule.Safety(
        id: "snapshots",
        table: "C",
        "Restore a state machine only from a snapshot that some server's state machine has created. Never restore a snapshot that is "
        + "older than the machine's current state.");

    // 6.5840 has a logLimit of 1,000. It allows 2,000 bytes when it tests the state machine, and 8,000 when it tests the service.
    // Reference: 612, 1,048 and 2,036 bytes for the three values of logLimit in the text.
    public static readonly AmountRule LogSize = Rule.AtMost(
        id: "log-size",
        table: "C",
        "The allowed size of the saved state is {} bytes if `logLimit` is 600 or less. It is 4,000 bytes for a `logLimit` of 1,000, "
        + "and 6,000 bytes for a `logLimit` of 2,000. As long as a server's commands get committed, its saved state must shrink to the "
        + $"allowed size within {LogSizeSeconds} s.",
        limit: 2000,
        hints: "budget") with
    {
        LoosenedIn = "1.9.0",
    };

    // The same limit as in 6.5840. Reference: 88 bytes.
    public static readonly AmountRule SnapshotSize = Rule.AtMost(
        id: "snapshot-size",
        table: "C",
        "If the service stores only two short keys, a snapshot may contain at most {} bytes, however many operations came before it.",
        limit: 500,
        hints: "budget") with
    {
        OnlyStaged = "the limit holds for two short keys and one clerk, and a search has more of both",
    };

    // Reference: 3 snapshots.
    public static readonly AmountRule FewSnapshots = Rule.AtMost(
        id: "few-snapshots",
        table: "C",
        "If `logLimit` is 2,000, three servers together may call `Snapshot` at most {} times for 200 short commands.",
        limit: 150,
        hints: "budget") with
    {
        OnlyStaged = "in a search, logLimit is so small that a snapshot after each command can be right",
    };

    // Reference: 1 entry.
    public static readonly AmountRule EntriesForGets = Rule.AtMost(
        id: "gets-without-log",
        table: "D",
        "To answer gets, servers must ask Raft for read indexes. Fifty gets from one client may add at most {} entries to the log, "
        + "even right after an election.",
        limit: 5,
        hints: "budget");

    /// <summary><see cref="LogSize"/> for a scenario whose <c>logLimit</c> is 1,000 bytes.</summary>
    public static AmountRule LogSizeAt1000 => LogSize.Times(2);

    /// <summary><see cref="LogSize"/> for a scenario whose <c>logLimit</c> is 2,000 bytes.</summary>
    public static AmountRule LogSizeAt2000 => LogSize.Times(3);

    /// <summary>Maps the name of a check on the clients' history of operations to the rule that its failure cites.</summary>
    /// <remarks>The history checker, <c>VersionedHistory</c>, is shared between labs, so it knows its checks only by these names.</remarks>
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
