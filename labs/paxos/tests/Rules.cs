namespace Labs.PaxosLab.Tests;

/// <summary>Every requirement and limit that the Paxos tests check, each with the sentence that students read in the README and in failure
/// reports.</summary>
/// <remarks>
/// <para>The lab has three parts. In A, servers agree on one value, in an <i>instance</i> of Paxos. In B, they decide many instances, and
/// forget those for which each server's <i>service</i> (the code on top of Paxos) has called <c>Done</c>. In C, that service is a key/value
/// store, which clients use through a library, the <i>clerk</i>.</para>
/// <para>A rule checks nothing by itself: the scenarios and invariants that use its field do. Its arguments are its id, its part, its
/// sentence, its limit (if any), and optionally the anchor of its hints in FAILURES.md, which defaults to the id. The limit replaces
/// <c>{}</c>. Update other numbers in a sentence, such as totals or a scenario's delays, by hand. After any change, regenerate the README's
/// tables with <c>./lab rules paxos --write</c>.</para>
/// <list type="bullet">
/// <item>Set <c>LoosenedIn</c> to the next release when you relax a check. Older grades can then still be verified.</item>
/// <item><c>OnlyStaged</c> says why only scripted scenarios check the rule, and the random <i>searches</i> don't. A <i>plan</i> is the list
/// of a search's steps.</item>
/// <item>Breaking a rule with <c>IsAdvice</c> costs no points by default.</item>
/// </list>
/// <para>'Reference' in a comment gives the reference solution's worst value in at least 200 trials of each scripted scenario, which shows
/// the limit's headroom. 'The 2015 lab' is lab 3 of MIT's course 6.824, on which this lab is based.</para>
/// </remarks>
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
        "A server reports a decision only after a majority of the servers have accepted the value, and have saved their votes to disk.",
        "not-chosen");

    public static readonly Rule DecisionStays = Rule.Safety(
        "decision-stays",
        "A",
        "A server that knows a decision keeps reporting it until the server restarts. The only exception comes in part B, where "
        + "servers forget old instances.",
        "decision-lost");

    public static readonly Rule Status = Rule.Safety(
        "status", "A", "`Status` never returns `null`. It returns `Pending` for an instance that the server has not heard of.");

    // Reference: 1.01 s.
    public static readonly TimeRule Decision = Rule.Within(
        "decision",
        "A",
        "If a majority of the servers are connected and one of them proposes a value, all servers of that majority know the decision "
        + "within {}. This holds even if a reply takes 100 ms.",
        5.Seconds(),
        "no-decision") with
    {
        LoosenedIn = "1.16.0",
    };

    // Reference: 0.003 s.
    public static readonly TimeRule SlowMinority = Rule.Within(
        "slow-minority",
        "A",
        "If the messages of a minority of the servers are delayed by seconds, the other servers still know the decision within {}.",
        1.Seconds(),
        "no-decision");

    // Reference: 1.00 s. The limit is generous because a call that is pending when the faults end may take ten seconds to return.
    public static readonly TimeRule DecisionAfterFaults = Rule.Within(
        "decision-after-faults",
        "A",
        "Within {} after all faults have ended, each server that has started an instance knows its decision. If a minority stays "
        + "down, is cut off or has bad links, the same limit holds for the other servers. The limit also holds while the network loses "
        + "one request in ten and one reply in ten, or delivers every message twice.",
        20.Seconds(),
        "no-decision");

    // Reference: 2 calls per server. The 2015 lab's limit is half of this one.
    public static readonly AmountRule SingleProposerCalls = Rule.AtMost(
        "single-proposer-calls",
        "A",
        "If only one of three servers proposes, deciding a value takes at most {} calls per server (18 in total).",
        6,
        "budget");

    // Reference: 7 calls per server. The 2015 lab has the same limit.
    public static readonly AmountRule ThreeProposersCalls = Rule.AtMost(
        "three-proposers-calls",
        "A",
        "If all three servers propose, deciding a value takes at most {} calls per server (45 in total).",
        15,
        "budget");

    // Reference: 576 calls. A solution that retries without backing off needs 50,888.
    public static readonly AmountRule NineProposersCalls = Rule.AtMost(
        "nine-proposers-calls",
        "A",
        "If all nine servers of a group propose, deciding five values takes at most {} calls in total.",
        2400,
        "budget") with
    {
        OnlyStaged = "A search has at most five servers.",
    };

    // Reference: 16 calls.
    public static readonly AmountRule LateProposerCalls = Rule.AtMost(
        "late-proposer-calls",
        "A",
        "Suppose that two of five servers have used high ballots, and are now down. The only proposer is a server that has not heard "
        + "of these ballots. Deciding a value then takes at most {} calls in total.",
        60,
        "budget") with
    {
        OnlyStaged = "The limit holds for exactly one proposer, and a plan leaves any number of them running.",
    };

    // ---- Part B --------------------------------------------------------------------------------------------------------------

    public static readonly Rule Max = Rule.Safety(
        "max",
        "B",
        "`Max` is the highest instance that the server has heard of, either from its service or in any message. It is -1 at first. It "
        + "never decreases, except when the server restarts.");

    public static readonly Rule Min = Rule.Safety(
        "min",
        "B",
        "`Min` is 0 until the services of all servers have called `Done`. After that, its target is the lowest `Done` value plus one. "
        + "`Min` may lag behind this target, but must never exceed it. `Min` never decreases, not even when the server restarts.");

    public static readonly TimeRule MinRises = Rule.Within(
        "min-rises",
        "B",
        "Suppose that the services have finished calling `Done`, and that each service then proposes a value, so that its server's "
        + "messages spread the `Done` values. Within {} after that, `Min` on every server is one more than the lowest `Done` value. "
        + "This holds even if a service has restarted, and has not called `Done` again.",
        5.Seconds(),
        "min");

    public static readonly Rule Forgotten = Rule.Safety(
        "forgotten", "B", "`Status` returns `Forgotten` for the instances below `Min`, and only for them.");

    // Reference: 0 calls. The limit leaves room for designs that send heartbeats.
    public static readonly AmountRule FinishedInstanceCalls = Rule.AtMost(
        "finished-instance-calls",
        "B",
        "The tests call `Start` again on three servers, for up to twenty instances that are already decided or forgotten. In the next "
        + "100 ms, the servers make at most {} calls in total.",
        20,
        "budget");

    // Reference: 160 bytes.
    public static readonly AmountRule SavedState = Rule.AtMost(
        "saved-state",
        "B",
        "Suppose that all instances are forgotten, except for a few with short values. One second later, a server's saved state has "
        + "at most {} bytes.",
        1500);

    // ---- Part C --------------------------------------------------------------------------------------------------------------

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "C",
        "Each operation is executed exactly once, at one instant between its call and its return, even if it was sent several times "
        + "and to several servers. Keys and values can be any strings.",
        "not-linearizable");

    public static readonly Rule Minority = Rule.Safety(
        "minority",
        "C",
        "While a client can reach only servers that are cut off from a majority, its operations must not return, not even gets. A put "
        + "or an append returns only after Paxos has decided it.");

    // Reference: 0.005 s, or 0.35 s while servers catch up on missed decisions.
    public static readonly TimeRule Operation = Rule.Within(
        "operation",
        "C",
        "Without faults, an operation returns within {}. This also holds if the server that proposes the operation has slower links "
        + "than the others (5 ms for each message). So the faster servers must not keep winning every instance with empty operations.",
        5.Seconds(),
        "no-answer");

    // Reference: 147 ms. A correct variant that polls for decisions every 5 ms needs 344 ms.
    public static readonly AmountRule FiftyOperations = Rule.AtMost(
        "fifty-operations",
        "C",
        "With three servers, fifty operations that run one after the other take at most 2 s ({} ms) in total.",
        2000,
        "slow-operations");

    // Reference: 0.010 s.
    public static readonly TimeRule OperationWithSlowMinority = Rule.Within(
        "operation-with-slow-minority",
        "C",
        "If the messages of a minority of the servers are delayed by seconds, an operation at one of the fast servers returns within "
        + "{}. When the delays begin, a clerk gets several extra seconds for one operation, so that it can find a fast server.",
        2.Seconds(),
        "slow-operations");

    // Reference: 1.02 s. The slowest clerk that the README allows spends 7 s on two servers that can't answer.
    public static readonly TimeRule OtherServer = Rule.Within(
        "other-server",
        "C",
        "If a minority of the servers can't answer, an operation returns within {}, even if the clerk asks those servers first.",
        8.Seconds(),
        "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: 0.24 s.
    public static readonly TimeRule Throughput = Rule.Within(
        "throughput",
        "C",
        "With five servers and ten clients that send operations nonstop, the clients complete a total of eighty operations within {}.",
        5.Seconds(),
        "slow-operations");

    public static readonly TimeRule AnswerAfterFaults = Rule.Within(
        "answer-after-faults",
        "C",
        "Once all faults have ended, each operation returns within {}, even one that was already under way. The same limit holds if a "
        + "minority of the servers stays down or cut off. It also holds if the client can reach only one server, as long as that server "
        + "is connected with a majority.",
        20.Seconds(),
        "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: completes the required operations within 3.4 s. The sentence's 30 is plain text, and must equal three times the limit,
    // which is what the scenario demands.
    public static readonly AmountRule WorkDuringFaults = Rule.AtLeast(
        "work-during-faults",
        "C",
        "While faults come and go, the clients complete a total of at least {} operations in a minute. If lost messages are the only "
        + "fault, they complete at least 30.",
        10,
        "no-answer") with
    {
        OnlyStaged = "The faults of a plan may leave no time in which a majority works.",
    };

    // The limit is long because bad links may lose half of their messages, and a call to a paused server may take ten seconds to return.
    public static readonly TimeRule LastingFaults = Rule.Within(
        "lasting-faults",
        "C",
        "Suppose that a minority of the servers stays paused, or that one server's links keep losing up to half of their messages. "
        + "Each instance is still decided, and each operation still returns, within {}.",
        40.Seconds(),
        "no-decision") with
    {
        IsAdvice = true,
    };

    // Reference: 2.7 calls per server. The Paxos lab of the course DSLabs has the same limit, counted in messages.
    public static readonly AmountRule OperationCalls = Rule.AtMost(
        "operation-calls",
        "C",
        "If operations run one after the other, an operation takes at most {} calls per server on average (45 in total with three "
        + "servers). The clients' calls count, too.",
        15,
        "budget");

    // Reference: 7.4 calls per server.
    public static readonly AmountRule ConcurrentOperationCalls = Rule.AtMost(
        "concurrent-operation-calls",
        "C",
        "With five servers and ten clients that send operations nonstop, an operation takes at most {} calls per server on average "
        + "(125 in total).",
        25,
        "budget");

    public static readonly TimeRule IdleServersLearn = Rule.Within(
        "idle-servers-learn",
        "C",
        "A server without clients must still learn a decision that it has missed, once it has heard of that instance or knows the "
        + "decision of a later one. From then on, it has {} to learn the first missed decision, the same time again for the next one, "
        + "and so on.",
        20.Seconds(),
        "saved-state");

    // Reference: 0 calls. The limit leaves room for designs that send heartbeats.
    public static readonly AmountRule IdleCalls = Rule.AtMost(
        "idle-calls",
        "C",
        "While no client sends requests, a group of up to five servers makes at most {} calls a second in total.",
        300,
        "budget");

    // Reference: 578 bytes.
    public static readonly AmountRule ServiceState = Rule.AtMost(
        "service-state",
        "C",
        "Long values must not stay in the saved state, except in the snapshot. The tests put long values, and then do ten short "
        + "operations over three seconds. After that, a server's saved state has at most {} bytes, not counting the snapshot. This also "
        + "holds if another server was down or cut off during the long puts, and came back just before the short operations.",
        20_000,
        "saved-state") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: 199 bytes.
    public static readonly AmountRule SnapshotSize = Rule.AtMost(
        "snapshot-size",
        "C",
        "If the service holds only a few short values, its snapshot has at most {} bytes, however many operations were executed.",
        1500,
        "saved-state");
}
