namespace Labs.KvServerLab.Tests;

/// <summary>Everything that this lab's tests demand of a solution. Each check belongs to one rule, which its failure report
/// quotes.</summary>
/// <remarks>
/// <para><c>Safety</c> makes a rule that must always hold, <c>Within</c> a limit on virtual time, and <c>AtMost</c> a limit on an amount.
/// Their arguments are the rule's id, the README table that lists it (a part of the lab, or "all"), its sentence, its limit if it has one,
/// and the section of FAILURES.md with its hints (by default, the id). The limit replaces <c>{}</c> in the sentence.</para>
/// <para>The checks read their limits from these fields, but any other number in a sentence is only text, and must match the tests. The
/// README's tables are generated from these fields too.</para>
/// <para>The <i>clerk</i> is the student's client library. "Reference" in a comment shows how much room a limit leaves: it gives the
/// reference solution's worst value in 60 trials of each scripted scenario.</para>
/// </remarks>
internal static class Rules
{
    public static readonly Rule RightAnswer = Rule.Safety(
        "right-answer",
        "all",
        "Each operation returns the correct result for its key's current version. A get of a missing key returns an empty value and version 0.",
        "wrong-answer");

    public static readonly Rule KeysStay = Rule.Safety(
        "keys-stay", "all", "A key is never removed, however old it is, and however many keys there are.", "lost-keys");

    public static readonly Rule OneValue = Rule.Safety(
        "one-value", "all", "Each version of a key has one value. So at most one put with that version succeeds.", "one-version-one-value");

    public static readonly Rule NewestValue = Rule.Safety(
        "newest-value", "all", "A get never returns a version older than one that any client had seen before the call.", "old-values");

    public static readonly Rule OnlyPutValues = Rule.Safety(
        "only-put-values", "all", "A get returns exactly the text that a client has put. Keys and values can be any strings.", "never-put");

    public static readonly Rule RefusalIsFinal = Rule.Safety(
        "refusal-is-final", "all", "A put that returns `Ok` was executed once. A put that is refused is never executed.", "done-or-not");

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "all",
        "All clients see one order: each operation takes effect at one instant between its call and its return.",
        "not-linearizable");

    // Reference: 0.10 s.
    public static readonly TimeRule Operation = Rule.Within(
        "fast-operation",
        "A",
        "On a fast link without faults, an operation must return within {}. This holds even while earlier operations of the same "
        + "clerk are still waiting.",
        1.Seconds(),
        "no-answer");

    // Reference: 3.99 s.
    public static readonly TimeRule SlowOperation = Rule.Within(
        "slow-operation", "A", "If a message takes up to 2 s each way, an operation takes at most {}.", 15.Seconds(), "no-answer");

    public static readonly AmountRule OneRequest = Rule.AtMost(
        "one-request",
        "A",
        "While nothing is wrong, the clerk may send only {} request for each operation, even for a put that the server refuses.",
        1,
        "budget");

    public static readonly AmountRule PutBytes = Rule.AtMost(
        "put-bytes",
        "A",
        "For a put of 1,000 bytes, the request and the reply together may contain at most {} bytes. This also holds if the put is refused.",
        1200,
        "budget");

    public static readonly Rule NeedsReply = Rule.Safety(
        "needs-reply", "B", "An operation returns only after a reply has come, however long that takes.", "answer-from-nowhere");

    public static readonly Rule Maybe = Rule.Safety(
        "maybe",
        "B",
        "Suppose that the clerk resends a put, and is told that the key has a different version. If the clerk then can't know whether "
        + "the put was executed, it returns `Maybe`. No other put may return `Maybe`.");

    // Reference: 0.47 s.
    public static readonly TimeRule UnreliableOperation = Rule.Within(
        "lossy-operation",
        "B",
        "Suppose that the network loses one message in ten in each direction, and that a call returns `null` soon after such a loss. "
        + "An operation must then return within {}.",
        30.Seconds(),
        "no-answer");

    // Reference: 10.4 s.
    public static readonly TimeRule AfterFaults = Rule.Within(
        "after-faults",
        "B",
        "Once all faults have ended, every operation that is still waiting must return within {}. The same limit holds if a slow "
        + "link loses an operation's first request, and then stays slow but loses nothing more.",
        35.Seconds(),
        "no-answer");

    // Reference, in only six trials: 760 requests in 30 s, and 483 in 10 s if each call fails immediately.
    public static readonly AmountRule RequestsWhileCutOff = Rule.AtMost(
        "few-resends",
        "B",
        "A clerk that is cut off from the server must not flood the network. With two operations waiting, it may send at most {} "
        + "requests in 30 s. In tests where each call returns `null` immediately, retries naturally come sooner, so it may send that "
        + "many in 10 s.",
        3000,
        "budget");

    public static readonly AmountRule Quiet = Rule.AtMost(
        "quiet",
        "B",
        "Clients must send {} requests while they are idle. They count as idle from 15 s after the last call to a clerk (or, in part "
        + "C, to a lock) has returned.",
        0,
        "budget");

    // Reference: 0. The count is of "turns": runs of a node's code, as when a timer fires.
    public static readonly AmountRule IdleTurns = Rule.AtMost(
        "idle-work",
        "B",
        "A finished operation must leave no timer running. The tests count how often your code runs in 2 s of idle time, once before "
        + "and once after many operations. The second count may be at most three times the first, plus {}.",
        20,
        "budget");

    // IsAdvice: breaking this rule gives a warning, and by default costs no points.
    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "B",
        "Even if a client's link stays slow, or keeps losing half of its messages, each operation should return within {}. In part C, "
        + "the same limit applies to acquiring a free lock.",
        120.Seconds(),
        "no-answer") with
    {
        IsAdvice = true,
    };

    public static readonly Rule OneHolder = Rule.Safety(
        "one-holder", "C", "A lock has at most one holder, even if that holder is slow or has crashed.", "two-holders");

    public static readonly Rule Released = Rule.Safety(
        "released", "C", "`ReleaseAsync` returns only after the server has executed the release.", "no-lock");

    // Reference: 0.002 s for a free lock.
    public static readonly TimeRule FreeLock = Rule.Within(
        "fast-lock",
        "C",
        "On a fast link without faults, a client must get a free lock within {} if no other client wants it. Releasing a lock has "
        + "the same time limit. After a release, one of the waiting clients must get the lock within that time, too.",
        5.Seconds(),
        "no-lock") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: 2.95 s. The limit is far higher because ten clients need about 85 operations to hold the lock once each. A correct
    // solution may take a second for each operation, and another second after each loss.
    public static readonly TimeRule EverybodysTurn = Rule.Within(
        "every-turn",
        "C",
        "When up to ten clients wait for a lock, each of them must get it once within {}. This holds even if messages are lost, or "
        + "other waiting clients have crashed. Each holder does up to four operations before it releases the lock.",
        180.Seconds(),
        "no-lock") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: about 675.
    public static readonly AmountRule RequestsWhileWaiting = Rule.AtMost(
        "few-reads",
        "C",
        "While clients wait 10 s for a lock, they may send at most {} requests per client, on average.",
        3000,
        "budget");

    /// <summary>Returns the rule to report when the framework's <see cref="VersionedHistory"/>, which checks all gets and puts, fails the
    /// check with this name.</summary>
    public static Rule OfHistory(string check) => check switch
    {
        "lost-keys" => KeysStay,
        "one-version-one-value" => OneValue,
        "old-values" => NewestValue,
        "never-put" => OnlyPutValues,
        "done-or-not" => RefusalIsFinal,
        "not-linearizable" => Linearizable,
        "no-answer" => Operation,
        "answer-from-nowhere" => NeedsReply,
        "maybe" => Maybe,
        _ => RightAnswer,
    };
}
