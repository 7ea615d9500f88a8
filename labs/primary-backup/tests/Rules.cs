namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The rules of the handout. The comments give the worst value of correct solutions in the staged scenarios. Each limit is at
/// least three times that value.</summary>
internal static class Rules
{
    // ---- Part A --------------------------------------------------------------------------------------------------------------

    public static readonly Rule ViewNumbers = Rule.Safety(
        "view-numbers",
        "A",
        "View 0 has no servers, and the first server that pings is the primary of view 1. Each change gets the next number, and the service never returns to an older view.",
        "two-views-with-one-number");

    public static readonly Rule Reason = Rule.Safety(
        "reason",
        "A",
        "A view changes only if its primary or its backup is dead, or if it has no backup and an idle server is alive. A server that has missed only three pings is still alive.",
        "no-reason");

    public static readonly Rule NextServers = Rule.Safety(
        "next-servers",
        "A",
        "The backup becomes the primary if the primary is dead, and an idle server that is alive becomes the backup, both in the same view. If primary and backup are dead, nothing changes until one of them pings. You may choose whether a dead primary without a backup gets one, whether a dead backup is replaced in one view or in two, and whether a backup must ping with the view's number before it is promoted.",
        "wrong-view") with
    {
        LoosenedIn = "1.11.0",
    };

    public static readonly Rule PrimaryHasData = Rule.Safety(
        "primary-has-data",
        "A",
        "The primary of each later view was the primary or the backup of the previous view, and has not restarted since. No server has both roles.",
        "empty-primary") with
    {
        LoosenedIn = "1.11.0",
    };

    public static readonly Rule Acknowledged = Rule.Safety(
        "acknowledged",
        "A",
        "A view changes only after its primary has acknowledged it, by a ping with the view's number. There is one exception: if the primary is alive, a dead backup is still removed, but no server takes its place.",
        "not-acknowledged");

    // 0.61 s; 4.36 s with late pings
    public static readonly TimeRule NextView = Rule.Within(
        "next-view",
        "A",
        "A change that these rules call for happens within {}. That time begins when a server counts as dead, or a ping arrives. Replacing a backup counts as one change. If pings can be late, the tests wait longer.",
        2500.Milliseconds(),
        "no-view") with
    {
        LoosenedIn = "1.12.0",
    };

    // ---- Part B --------------------------------------------------------------------------------------------------------------

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "B",
        "Each operation is executed once, at one instant between its call and its return, however often it is sent. Keys and values can be any strings.",
        "not-linearizable");

    public static readonly Rule Consent = Rule.Safety(
        "consent",
        "B",
        "Only the primary answers, and only after its backup has confirmed the operation, even a get. If both servers with the data are dead, no server answers.",
        "answer-without-backup");

    public static readonly Rule NoDisk = Rule.Safety("no-disk", "B", "A server doesn't use `node.Persister`.");

    public static readonly Rule Pings = Rule.Progress(
        "pings",
        "B",
        "A server pings every `Pace.Ping`, even while it waits for something else, and stays in the view as long as its pings arrive.",
        "no-view");

    // 0.14 s
    public static readonly TimeRule Operation = Rule.Within(
        "operation",
        "B",
        "While nothing is wrong, an operation returns within {}, even if a reply of the backup takes 100 ms. In asynchronous mode, it "
        + "does so even if the primary and the client can reach only each other.",
        1.Seconds(),
        "no-answer");

    // 0.82 s
    public static readonly TimeRule UnreliableOperation = Rule.Within(
        "unreliable-operation", "B", "If one message in ten is lost each way, an operation returns within {}.", 15.Seconds(), "no-answer");

    // 1.05 s
    public static readonly TimeRule Failover = Rule.Within(
        "failover",
        "B",
        "An operation during which a server dies, is replaced or becomes the backup returns within {}.",
        8.Seconds(),
        "no-answer");

    // 1.54 s
    public static readonly TimeRule AfterFaults = Rule.Within(
        "after-faults",
        "B",
        "Once the faults have ended, pending operations return within {}, unless the service has stopped forever. This also holds if one server stays dead.",
        20.Seconds(),
        "no-answer");

    // 3.06 s
    public static readonly TimeRule Settled = Rule.Within(
        "settled",
        "B",
        "Within {} after the end of all faults, the primary answers, and has acknowledged a view whose backup has the data. The backup gets the data even if no client sends anything.",
        15.Seconds(),
        "no-view");

    // The count depends on luck. With the longest timeouts, about one trial in 10,000 needs more than 20 s.
    public static readonly AmountRule SilentLosses = Rule.AtLeast(
        "silent-losses",
        "B",
        "If one message in ten is silently lost each way, three clients complete at least {} operations in 30 s.",
        20,
        "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "B",
        "Operations also return within {} if the links of one server stay slow, or keep losing up to half of their messages.",
        40.Seconds(),
        "no-answer") with
    {
        IsAdvice = true,
    };

    // 0
    public static readonly AmountRule ClientRequests = Rule.AtMost(
        "client-requests",
        "B",
        "For 100 operations, a client sends one request each, and at most {} more. Its requests to the view service count, too.",
        10,
        "budget");

    // 399
    public static readonly AmountRule RequestsWithoutPrimary = Rule.AtMost(
        "requests-without-primary", "B", "While there is no primary, a client sends at most {} requests in 10 s.", 2000, "budget");

    // 100. The limit allows three for each ping interval.
    public static readonly AmountRule ServerRequests = Rule.AtMost(
        "server-requests",
        "B",
        "While nothing is wrong, a server sends at most {} requests in 10 s. Primary and backup may send two more for each operation.",
        300,
        "budget");

    // 330. A primary may retry each resent request by itself. With the shortest timeouts and pauses, it sends up to 2,500.
    public static readonly AmountRule ReplacedPrimaryRequests = Rule.AtMost(
        "replaced-primary-requests",
        "B",
        "While its former backup refuses them, a replaced primary sends at most {} requests in 3 s.",
        3000,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    // 0
    public static readonly AmountRule ViewServiceWork = Rule.AtMost(
        "view-service-work",
        "B",
        "A hundred operations cause at most {} extra events on the view service.",
        30,
        "budget");

    // ---- Part C --------------------------------------------------------------------------------------------------------------

    // 775. A round trip to the backup takes 90,000.
    public static readonly AmountRule FastAppend = Rule.AtMost(
        "fast-append",
        "C",
        "While nothing else is wrong, an append takes at most 10 ms ({} microseconds) on average, however slow the backup is.",
        10_000,
        "budget");

    public static readonly Rule OnlyLatestLost = Rule.Safety(
        "only-latest-lost",
        "C",
        "A primary that is replaced loses the operations that it hasn't sent, and they don't come back. If an operation is lost, so are all later ones of that primary. While nothing is wrong, the backup has each operation a second after the answer. After faults, it has them all within 15 s.",
        "hole");

    public static readonly Rule SamePrimary = Rule.Safety(
        "same-primary",
        "C",
        "Each operation is executed at most once. All operations are linearizable as long as the primary stays the same, or its backup has had time to get them all.",
        "not-linearizable");

    /// <summary>The time for a new view from a step of a scenario. First a server must count as dead, or a ping must arrive.</summary>
    public static TimeRule NextViewAfterStep => NextView.Plus(Pace.Death);
}
