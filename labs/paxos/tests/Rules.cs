namespace Labs.PaxosLab.Tests;

/// <summary>Every requirement and limit that the Paxos tests check, each with the sentence that students read in the README and in failure
/// reports.</summary>
/// <remarks>
/// <para>The stated limit and the checked limit must not drift apart, so both come from one field. For example, <see cref="SlowMinority"/>
/// has the id <c>slow-minority</c>, and is listed in the README's table for part A. Its limit, 1 s, replaces the <c>{}</c> in its sentence.
/// A rule checks nothing by itself: scenarios and invariants pass it to a wait, or call its <c>Check</c>. If that fails, the report quotes
/// the sentence, and links to the section of FAILURES.md that <c>hints</c> names (by default, the id).</para>
/// <para>To change or add a rule:</para>
/// <list type="number">
/// <item>Edit the limit, and update by hand any other number in the sentence, such as a total.</item>
/// <item>If you tighten a limit, keep headroom for other correct designs. 'Reference' in a comment gives the reference solution's worst
/// value in at least 200 trials of each scripted scenario.</item>
/// <item>A new rule needs hints, and a mutant (a solution with a planted bug) that breaks it. The randomized test (a <i>search</i>) must
/// catch that mutant. If its random steps (its <i>plan</i>) can't, give the reason in <c>OnlyStaged</c>; staged means scripted.</item>
/// </list>
/// <para>A <i>call</i> in a limit is one RPC request, whether or not it is answered. 'The 2015 lab' is lab 3 of MIT's course 6.824.</para>
/// </remarks>
internal static class Rules
{
    // ---- Part A: the servers agree on one value, in one instance of Paxos ----------------------------------------------------

    public static readonly Rule OneValue = Rule.Safety(
        "one-value",
        "A",
        "An instance has one value, forever. No two servers report different decisions, even after restarts.",
        hints: "two-values");

    public static readonly Rule ProposedValue = Rule.Safety(
        "proposed-value", "A", "The decided value is one that a service has proposed in this instance.", hints: "never-proposed");

    public static readonly Rule MajorityAccepts = Rule.Safety(
        "majority-accepts",
        "A",
        "A server reports a decision only after a majority of the servers have accepted the value, and have saved their votes to disk.",
        hints: "not-chosen");

    public static readonly Rule DecisionStays = Rule.Safety(
        "decision-stays",
        "A",
        "A server that knows a decision keeps reporting it until the server restarts. The only exception comes in part B, where "
        + "servers forget old instances.",
        hints: "decision-lost");

    public static readonly Rule Status = Rule.Safety(
        "status", "A", "`Status` never returns `null`. It returns `Pending` for an instance that the server has not heard of.");

    // Reference: 1.01 s.
    public static readonly TimeRule Decision = Rule.Within(
        "decision",
        "A",
        "If a majority of the servers are connected and one of them proposes a value, all servers of that majority know the decision "
        + "within {}. This holds even if a reply takes 100 ms.",
        limit: 5.Seconds(),
        hints: "no-decision") with
    {
        LoosenedIn = "1.16.0",
    };

    // Reference: 0.003 s.
    public static readonly TimeRule SlowMinority = Rule.Within(
        "slow-minority",
        "A",
        "If the messages of a minority of the servers are delayed by seconds, the other servers still know the decision within {}.",
        limit: 1.Seconds(),
        hints: "no-decision");

    // Reference: 1.00 s. The limit is generous because a call that is pending when the faults end may take ten seconds to return.
    public static readonly TimeRule DecisionAfterFaults = Rule.Within(
        "decision-after-faults",
        "A",
        "Within {} after all faults have ended, each server that has started an instance knows its decision. If a minority stays "
        + "down, is cut off or has bad links, the same limit holds for the other servers. The limit also holds while the network loses "
        + "one request in ten and one reply in ten, or delivers every message twice.",
        limit: 20.Seconds(),
        hints: "no-decision");

    // Reference: 2 calls per server. The 2015 lab's limit is half of this one.
    public static readonly AmountRule SingleProposerCalls = Rule.AtMost(
        "single-proposer-calls",
        "A",
        "If only one of three servers proposes, deciding a value takes at most {} calls per server (18 in total).",
        limit: 6,
        hints: "budget");

    // Reference: 7 calls per server. The 2015 lab has the same limit.
    public static readonly AmountRule ThreeProposersCalls = Rule.AtMost(
        "three-proposers-calls",
        "A",
        "If all three servers propose, deciding a value takes at most {} calls per server (45 in total).",
        limit: 15,
        hints: "budget");

    // Reference: 576 calls. A solution that retries without backing off needs 50,888.
    public static readonly AmountRule NineProposersCalls = Rule.AtMost(
        "nine-proposers-calls",
        "A",
        "If all nine servers of a group propose, deciding five values takes at most {} calls in total.",
        limit: 2400,
        hints: "budget") with
    {
        OnlyStaged = "A search has at most five servers.",
    };

    // Reference: 16 calls.
    public static readonly AmountRule LateProposerCalls = Rule.AtMost(
        "late-proposer-calls",
        "A",
        "Suppose that two of five servers have used high ballots, and are now down. The only proposer is a server that has not heard "
        + "of these ballots. Deciding a value then takes at most {} calls in total.",
        limit: 60,
        hints: "budget") with
    {
        OnlyStaged = "The limit holds for exactly one proposer, and a plan leaves any number of them running.",
    };

    // ---- Part B: many instances, forgotten once the service (application) on each server has called Done ---------------------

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
        limit: 5.Seconds(),
        hints: "min");

    public static readonly Rule Forgotten = Rule.Safety(
        "forgotten", "B", "`Status` returns `Forgotten` for the instances below `Min`, and only for them.");

    // Reference: 0 calls. The limit leaves room for designs that send heartbeats.
    public static readonly AmountRule FinishedInstanceCalls = Rule.AtMost(
        "finished-instance-calls",
        "B",
        "The tests call `Start` again on three servers, for up to twenty instances that are already decided or forgotten. In the next "
        + "100 ms, the servers make at most {} calls in total.",
        limit: 20,
        hints: "budget");

    // Reference: 160 bytes.
    public static readonly AmountRule SavedState = Rule.AtMost(
        "saved-state",
        "B",
        "Suppose that all instances are forgotten, except for a few with short values. One second later, a server's saved state has "
        + "at most {} bytes.",
        limit: 1500);

    // ---- Part C: a key/value service on top of Paxos, which clients use through a library, the clerk -------------------------

    public static readonly Rule Linearizable = Rule.Safety(
        "linearizable",
        "C",
        "Each operation is executed exactly once, at one instant between its call and its return, even if it was sent several times "
        + "and to several servers. Keys and values can be any strings.",
        hints: "not-linearizable");

    public static readonly Rule Minority = Rule.Safety(
        "minority",
        "C",
        "While a client can reach only servers that are cut off from a majority, its operations must not return, not even gets. A put "
        + "or an append returns only after Paxos has decided it.");

    // Reference: 0.005 s, or 0.35 s while servers catch up on missed decisions. The rule's empty operations are no-ops, which a server
    // proposes to learn a decision. If the fast servers propose them in every new instance, the slow server's operation never wins one.
    public static readonly TimeRule Operation = Rule.Within(
        "operation",
        "C",
        "Without faults, an operation returns within {}. This also holds if the server that proposes the operation has slower links "
        + "than the others (5 ms for each message). So the faster servers must not keep winning every instance with empty operations.",
        limit: 5.Seconds(),
        hints: "no-answer");

    // Reference: 147 ms. A correct variant that polls for decisions every 5 ms needs 344 ms. The limit is an amount rather than a deadline,
    // because the test measures the total after the last operation. The sentence's "2 s" must be updated by hand.
    public static readonly AmountRule FiftyOperations = Rule.AtMost(
        "fifty-operations",
        "C",
        "With three servers, fifty operations that run one after the other take at most 2 s ({} ms) in total.",
        limit: 2000,
        hints: "slow-operations");

    // Reference: 0.010 s.
    public static readonly TimeRule OperationWithSlowMinority = Rule.Within(
        "operation-with-slow-minority",
        "C",
        "If the messages of a minority of the servers are delayed by seconds, an operation at one of the fast servers returns within "
        + "{}. When the delays begin, a clerk gets several extra seconds for one operation, so that it can find a fast server.",
        limit: 2.Seconds(),
        hints: "slow-operations");

    // Reference: 1.02 s. The README lets a clerk wait 3 s for a server, and then pause for 0.5 s. So two silent servers can cost 7 s.
    public static readonly TimeRule OtherServer = Rule.Within(
        "other-server",
        "C",
        "If a minority of the servers can't answer, an operation returns within {}, even if the clerk asks those servers first.",
        limit: 8.Seconds(),
        hints: "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: 0.24 s.
    public static readonly TimeRule Throughput = Rule.Within(
        "throughput",
        "C",
        "With five servers and ten clients that send operations nonstop, the clients complete a total of eighty operations within {}.",
        limit: 5.Seconds(),
        hints: "slow-operations");

    // As with DecisionAfterFaults, the limit must cover a pending call that takes ten seconds to return.
    public static readonly TimeRule AnswerAfterFaults = Rule.Within(
        "answer-after-faults",
        "C",
        "Once all faults have ended, each operation returns within {}, even one that was already under way. The same limit holds if a "
        + "minority of the servers stays down or cut off. It also holds if the client can reach only one server, as long as that server "
        + "is connected with a majority.",
        limit: 20.Seconds(),
        hints: "no-answer") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: completes the required operations within 3.4 s. With lost messages only, ServiceFaultScenarios demands three times the
    // limit. So if you change the limit, update the sentence's 30 too.
    public static readonly AmountRule WorkDuringFaults = Rule.AtLeast(
        "work-during-faults",
        "C",
        "While faults come and go, the clients complete a total of at least {} operations in a minute. If lost messages are the only "
        + "fault, they complete at least 30.",
        limit: 10,
        hints: "no-answer") with
    {
        OnlyStaged = "The faults of a plan may leave no time in which a majority works.",
    };

    // The limit is long because bad links may lose half of their messages, and a call to a paused server may take ten seconds to return.
    public static readonly TimeRule LastingFaults = Rule.Within(
        "lasting-faults",
        "C",
        "Suppose that a minority of the servers stays paused, or that one server's links keep losing up to half of their messages. "
        + "Each instance is still decided, and each operation still returns, within {}.",
        limit: 40.Seconds(),
        hints: "no-decision") with
    {
        // Breaking this rule gives a warning, and by default costs no points.
        IsAdvice = true,
    };

    // Reference: 2.7 calls per server. The Paxos lab of the course DSLabs has the same limit, counted in messages.
    public static readonly AmountRule OperationCalls = Rule.AtMost(
        "operation-calls",
        "C",
        "If operations run one after the other, an operation takes at most {} calls per server on average (45 in total with three "
        + "servers). The clients' calls count, too.",
        limit: 15,
        hints: "budget");

    // Reference: 7.4 calls per server.
    public static readonly AmountRule ConcurrentOperationCalls = Rule.AtMost(
        "concurrent-operation-calls",
        "C",
        "With five servers and ten clients that send operations nonstop, an operation takes at most {} calls per server on average "
        + "(125 in total).",
        limit: 25,
        hints: "budget");

    // The hints are those on saved state: a server that stays behind can't call Done, so no server can forget instances, and all saved
    // states grow.
    public static readonly TimeRule IdleServersLearn = Rule.Within(
        "idle-servers-learn",
        "C",
        "A server without clients must still learn a decision that it has missed, once it has heard of that instance or knows the "
        + "decision of a later one. From then on, it has {} to learn the first missed decision, the same time again for the next one, "
        + "and so on.",
        limit: 20.Seconds(),
        hints: "saved-state");

    // Reference: 0 calls. The limit leaves room for designs that send heartbeats.
    public static readonly AmountRule IdleCalls = Rule.AtMost(
        "idle-calls",
        "C",
        "While no client sends requests, a group of up to five servers makes at most {} calls a second in total.",
        limit: 300,
        hints: "budget");

    // Reference: 578 bytes.
    public static readonly AmountRule ServiceState = Rule.AtMost(
        "service-state",
        "C",
        "Long values must not stay in the saved state, except in the snapshot. The tests put long values, and then do ten short "
        + "operations over three seconds. After that, a server's saved state has at most {} bytes, not counting the snapshot. This also "
        + "holds if another server was down or cut off during the long puts, and came back just before the short operations.",
        limit: 20_000,
        hints: "saved-state") with
    {
        LoosenedIn = "1.15.0",
    };

    // Reference: 199 bytes.
    public static readonly AmountRule SnapshotSize = Rule.AtMost(
        "snapshot-size",
        "C",
        "If the service holds only a few short values, its snapshot has at most {} bytes, however many operations were executed.",
        limit: 1500,
        hints: "saved-state");
}
