namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The requirements that this lab's tests enforce, each defined once for the checks, the failure reports and the README.</summary>
/// <remarks>
/// <para>A rule's arguments are its ID, the part of the lab, its sentence, its limit if it has one, and the section of FAILURES.md with its
/// usual causes (by default, the ID). The checks themselves are in the scenarios and their helpers.</para>
/// <para><c>{}</c> in the sentence stands for the limit. Any other number in a sentence is plain text, and must be kept in step with the
/// checks by hand. The README's tables are generated from the rules.</para>
/// <para>A comment that begins with "Measured" shows how much room a limit leaves. It gives the worst value that correct solutions reached
/// in the hand-written scenarios. Most limits are at least three times that value.</para>
/// </remarks>
internal static class Rules
{
    // ---- Part A --------------------------------------------------------------------------------------------------------------

    // A view is the view service's numbered choice of a primary and a backup; any other live server is idle. Servers ping every Pace.Ping
    // (100 ms), and count as dead after Pace.Death (500 ms) without a ping. They have no disk, so a restart loses their data.

    public static readonly Rule ViewNumbers = Rule.Safety(
        "view-numbers",
        "A",
        "View 0 has no servers. The first server that pings becomes the primary of view 1. Each new view gets the next number, and "
        + "the view service never returns to an older view.",
        "two-views-with-one-number");

    public static readonly Rule Reason = Rule.Safety(
        "reason",
        "A",
        "A view may change in only three cases: its primary is dead, its backup is dead, or it has no backup while an idle server is "
        + "alive. A server that has missed only three pings is still alive.",
        "no-reason");

    public static readonly Rule NextServers = Rule.Safety(
        "next-servers",
        "A",
        "If the primary is dead, its backup becomes the primary, and a live idle server becomes the backup in that same view. If the "
        + "primary is alive, but its backup is dead or missing, a live idle server becomes the backup. You may also replace a dead "
        + "backup in two steps: first a view without a backup, and then a view with the new one. If there is no idle server, the new "
        + "view has no backup. If the primary and the backup are both dead, nothing changes until one of them pings.",
        "wrong-view") with
    {
        LoosenedIn = "1.16.0",
    };

    public static readonly Rule PrimaryHasData = Rule.Safety(
        "primary-has-data",
        "A",
        "After view 1, each view's primary must have been the primary or the backup of the previous view, and must not have restarted "
        + "since. No server is both primary and backup.",
        "empty-primary") with
    {
        LoosenedIn = "1.18.0",
    };

    public static readonly Rule Acknowledged = Rule.Safety(
        "acknowledged",
        "A",
        "A view changes only after its primary has acknowledged it, by sending a ping with the view's number. There is one exception: "
        + "if the primary is alive and the backup is dead, the backup is removed without waiting for that ping. But without that ping, "
        + "no idle server may take the backup's place.",
        "not-acknowledged");

    // Measured: 0.61 s, or 4.36 s when pings are delayed.
    public static readonly TimeRule NextView = Rule.Within(
        "next-view",
        "A",
        "When the rules call for a new view, the view service makes it within {}. The time starts with the event that calls for the "
        + "view: either a server counts as dead, or a ping arrives, such as the primary's acknowledgement or a new server's first ping. "
        + "Removing a dead backup and adding a new one must both fit into this time. If pings can be delayed, the tests wait longer.",
        2500.Milliseconds(),
        "no-view") with
    {
        LoosenedIn = "1.12.0",
    };

    // ---- Part B --------------------------------------------------------------------------------------------------------------

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "B",
        "Each operation is executed exactly once, at one instant between its call and its return, even if its request is sent several "
        + "times. Keys and values can be any strings.",
        "not-linearizable");

    public static readonly Rule Consent = Rule.Safety(
        "consent",
        "B",
        "Only the primary answers clients. If it has a backup, it answers only after the backup has confirmed the operation. This "
        + "applies to gets, too. If both servers that have the data are dead, no server answers.",
        "answer-without-backup") with
    {
        LoosenedIn = "1.18.0",
    };

    public static readonly Rule NoDisk = Rule.Safety("no-disk", "B", "A server doesn't use `node.Persister`.");

    public static readonly Rule Pings = Rule.Progress(
        "pings",
        "B",
        "A server pings every `Pace.Ping`, even while it waits for something else. A primary or a backup stays in the view as long as "
        + "its pings arrive.",
        "no-view");

    // Measured: 0.14 s.
    public static readonly TimeRule Operation = Rule.Within(
        "operation",
        "B",
        "While nothing is wrong, an operation returns within {}, even if the backup takes 100 ms to reply. In the asynchronous mode "
        + "of part C, the primary doesn't need its backup's consent. In that mode, the limit also holds if the client and the primary "
        + "can reach only each other.",
        1.Seconds(),
        "no-answer");

    // Measured: 0.82 s.
    public static readonly TimeRule UnreliableOperation = Rule.Within(
        "unreliable-operation",
        "B",
        "If the network loses one request in ten and one reply in ten, an operation returns within {}.",
        15.Seconds(),
        "no-answer");

    // Measured: 1.05 s.
    public static readonly TimeRule Failover = Rule.Within(
        "failover",
        "B",
        "If a server dies, is replaced or becomes the backup while an operation is under way, the operation returns within {}.",
        8.Seconds(),
        "no-answer");

    // Measured: 1.54 s.
    public static readonly TimeRule AfterFaults = Rule.Within(
        "after-faults",
        "B",
        "Once all faults have ended, each pending operation returns within {}, even if one server stays dead. This is not required if "
        + "the service has stopped forever, because no live server is known to have the data.",
        20.Seconds(),
        "no-answer");

    // Measured: 3.06 s.
    public static readonly TimeRule Settled = Rule.Within(
        "settled",
        "B",
        "Within {} after all faults have ended, the primary answers clients, and has acknowledged a view whose backup has the data. "
        + "The backup must get the data even if no client sends anything.",
        15.Seconds(),
        "no-view");

    // The sentence's period is Durations.SilentLosses. The number of operations depends on which messages happen to be lost. With the
    // longest timeouts that the README allows, about one trial in 10,000 needs more than 20 s to reach the required number.
    public static readonly AmountRule SilentLosses = Rule.AtLeast(
        "silent-losses",
        "B",
        "A call usually returns `null` soon after its request or reply is lost, but in some tests it waits for its whole timeout. If "
        + "such a test loses one request in ten and one reply in ten, three clients must still complete a total of at least {} "
        + "operations in 30 s.",
        20,
        "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // IsAdvice: breaking this rule gives only a warning, and costs no points unless a course demands the rule.
    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "B",
        "If the links of one server stay slow, or keep losing up to half of their messages, an operation still returns within {}.",
        40.Seconds(),
        "no-answer") with
    {
        IsAdvice = true,
    };

    // Measured: no extra requests.
    public static readonly AmountRule ClientRequests = Rule.AtMost(
        "client-requests",
        "B",
        "While nothing is wrong, a client that does 100 operations sends one request for each, plus at most {} extra requests in "
        + "total. Its requests to the view service count, too.",
        10,
        "budget");

    // Measured: 399 requests.
    public static readonly AmountRule RequestsWithoutPrimary = Rule.AtMost(
        "requests-without-primary", "B", "While there is no primary, a client sends at most {} requests in 10 s.", 2000, "budget");

    // Measured: 100 requests, or one per ping interval. The limit allows three per interval.
    public static readonly AmountRule ServerRequests = Rule.AtMost(
        "server-requests",
        "B",
        "While nothing is wrong, a server sends at most {} requests in 10 s, including its pings. On top of that, the primary and the "
        + "backup may each send two requests for every client operation.",
        300,
        "budget");

    // Measured: 330 requests. But a correct primary may run a separate retry loop for each copy of a request that a client resends. With
    // the shortest timeouts and pauses that the README allows, such a primary sends up to 2,500.
    public static readonly AmountRule ReplacedPrimaryRequests = Rule.AtMost(
        "replaced-primary-requests",
        "B",
        "A primary that doesn't know that it was replaced may keep asking its former backup, which refuses. During that time, the old "
        + "primary sends at most {} requests in 3 s.",
        3000,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    // Measured: no extra events.
    public static readonly AmountRule ViewServiceWork = Rule.AtMost(
        "view-service-work",
        "B",
        "While a client does 100 operations, the view service handles at most {} more events than it would without them. An event is "
        + "anything that makes its code run, such as a request or a timer.",
        30,
        "budget");

    // ---- Part C --------------------------------------------------------------------------------------------------------------

    // Measured: 775 microseconds. Waiting for the backup would take 90 ms on the slow link that the tests use.
    public static readonly AmountRule FastAppend = Rule.AtMost(
        "fast-append",
        "C",
        "In asynchronous mode, an append takes at most 10 ms ({} microseconds) on average, however slow the backup is. This applies "
        + "while there are no other faults.",
        10_000,
        "budget");

    public static readonly Rule OnlyLatestLost = Rule.Safety(
        "only-latest-lost",
        "C",
        "When a primary is replaced, the operations that it hasn't sent to its backup are lost, and must never reappear. If one "
        + "operation is lost, so are all later operations of that primary. While nothing is wrong, the backup has each operation within "
        + "1 s after the primary has answered it. After faults have ended, the backup has all operations within 15 s. If the "
        + "primary dies before a new backup has got its data, no server answers.",
        "hole");

    public static readonly Rule SamePrimary = Rule.Safety(
        "same-primary",
        "C",
        "Each operation is executed at most once. As long as the primary stays the same, all operations are linearizable. If the "
        + "backup takes over after it has had time to get all operations, they must still be linearizable. While nothing is wrong, that "
        + "time is 1 s from the primary's answer. After faults, it is 15 s from their end.",
        "not-linearizable");

    /// <summary><see cref="NextView"/> for a wait that starts at a scenario's action, such as crashing a server.</summary>
    /// <remarks>The rule's own time starts only when the server counts as dead, or when a ping arrives, so this adds the time that can pass
    /// until then.</remarks>
    public static TimeRule NextViewAfterStep => NextView.Plus(Pace.Death);
}
