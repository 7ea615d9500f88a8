namespace Labs.EventualLab.Tests;

/// <summary>The demands of the handout. A comment beside a limit is the reference's worst value in a soak.</summary>
internal static class Rules
{
    private const string NeedsKnownDifference = "The bytes can be counted only if the difference between the servers is known.";

    public static readonly Rule Alone = Rule.Safety(
        "alone",
        "A",
        "A server answers from its own data. A change that it accepts is visible there immediately, even if it is cut off for hours.");

    public static readonly Rule NothingInvented = Rule.Safety(
        "nothing-invented", "A", "A server has only elements and values that a client gave to some server.", "different-sets");

    // 1.1 s
    public static readonly TimeRule SameSet = Rule.Within(
        "same-set",
        "A",
        "Within {} of the last change, or of the end of all faults, all servers have every element whose `Add` has returned. This also "
            + "holds among connected servers while others are unreachable.",
        5.Seconds(),
        "different-sets");

    public static readonly TimeRule SameTotal = Rule.Within(
        "same-total",
        "A",
        "Within the same {}, all servers show the same total, which counts each accepted change once.",
        5.Seconds(),
        "different-totals");

    // All five servers agree 0.4 s after their links are back.
    public static readonly TimeRule Link = Rule.Within(
        "link",
        "A",
        "When two servers have been connected for {}, each has all changes that the other one had.",
        1.Seconds(),
        "different-sets") with
    {
        OnlyStaged = "It needs links that work one after the other, each for exactly this time.",
    };

    // 50
    public static readonly AmountRule QuietCalls = Rule.AtMost(
        "quiet-requests", "A", "Up to five servers that have the same data send at most {} requests a second.", 300, "budget");

    // 5,000. At the shortest interval, there are 200 calls a second, each perhaps with two version vectors and all shares of the total.
    // The limits for an element and for a put include this one.
    public static readonly AmountRule QuietBytes = Rule.AtMost(
        "quiet-bytes",
        "A",
        "Up to five servers that have the same data send at most {} bytes a second, in requests and replies.",
        60_000,
        "budget") with
    {
        LoosenedIn = "1.15.0",
    };

    // 385, with all other traffic
    public static readonly AmountRule BytesPerElement = Rule.AtMost(
        "bytes-per-element",
        "A",
        "When two groups of servers are connected again, they send at most {} extra bytes for each short element in which they differ.",
        1_000,
        "budget") with
    {
        OnlyStaged = NeedsKnownDifference,
        LoosenedIn = "1.15.0",
    };

    public static readonly TimeRule BadLinks = Rule.Within(
        "bad-links",
        "A",
        "Changes reach a server within {}, even if its messages keep taking 200 ms each way, or half of them keep getting lost.",
        60.Seconds(),
        "different-sets") with
    {
        IsAdvice = true,
    };

    public static readonly TimeRule SameValues = Rule.Within(
        "same-values",
        "B",
        "Within {} of the last put, or of the end of all faults, all servers return the put with the highest stamp for each key. A deleted "
            + "key stays deleted, however long a server was cut off. Servers that reach each other agree even while others are unreachable.",
        5.Seconds(),
        "different-values");

    public static readonly Rule Stamps = Rule.Safety(
        "stamps",
        "B",
        "A put has a higher stamp than every put of that key that its client or server has seen, even after a crash. No "
            + "two puts of a key have the same stamp, and a get returns the value and the stamp of an actual put.");

    public static readonly AmountRule BytesPerPut = Rule.AtMost(
        "bytes-per-put", "B", "A put of a short value adds at most {} bytes of traffic, however much data is stored.", 1_000, "budget") with
    {
        OnlyStaged = NeedsKnownDifference,
        LoosenedIn = "1.15.0",
    };

    public static readonly Rule OlderValues = Rule.Safety(
        "older-values",
        "C",
        "*Read your writes* and *monotonic reads*: a get never returns an older put than one that its session has made or read before.");

    public static readonly Rule SomethingIsMissing = Rule.Safety(
        "something-is-missing",
        "C",
        "*Monotonic writes* and *writes follow reads*: if a server returns a put, it also has all puts that the writer had made or read "
            + "before.");

    public static readonly Rule Behind = Rule.Safety(
        "behind",
        "C",
        "A session that stays with its server always gets a result from it, and never `Behind`, even if that server restarts.");

    // 1.0 s, which is the reference's own timeout
    public static readonly TimeRule Answer = Rule.Within(
        "answer", "C", "An operation of a session returns within {}, whatever happens.", 2.Seconds(), "no-answer");

    public static readonly TimeRule CatchUp = Rule.Within(
        "catch-up",
        "C",
        "Once the others can reach a server, it catches up and gives each session results within {}. It may take six times as long if one message in ten is lost each way.",
        5.Seconds(),
        "no-answer") with
    {
        LoosenedIn = "1.9.0",
    };

    public static readonly TimeRule SameSiblings = Rule.Within(
        "same-siblings",
        "D",
        "Within {} of the last write, or of the end of all faults, all servers have exactly the values that no write has replaced.",
        5.Seconds(),
        "different-siblings");
}
