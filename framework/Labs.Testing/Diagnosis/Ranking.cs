using Labs.Simulation;
using static Labs.Testing.FactKind;

namespace Labs.Testing;

/// <summary>Orders the facts of a failure report by relevance, and decides which of them count as causes of the failure.</summary>
/// <remarks>
/// <para>Each shape of failure, such as a stall (a timeout) or a wrong result, has a list of the kinds of fact that can explain it. For
/// example, after a wrong result, the <see cref="Loss"/> of its key ranks above the line that returned the <see cref="Result"/>. Facts of
/// these kinds with <see cref="Relevance.Supporting"/>, the highest relevance, are the <i>candidates</i>, and come first. A candidate is a
/// <i>cause</i> only if it can have influenced the failure (<see cref="CausalPast"/>), and is not about another key or operation
/// (<see cref="Bystander"/>). Failing those tests doesn't change its rank.</para>
/// <para>A stall is explained by a <i>chain of waits</i>: A waits for B, which waits for C. Its links are the <see cref="Wait"/> facts, in
/// that order. A <i>turn</i> is all that a node's code does at one instant because of one input.</para>
/// <para>A report marks the first cause with <c>&gt;</c>, if <see cref="TrustIn"/> allows it. To let a new kind of row get that mark, give
/// it its own <see cref="FactKind"/>, and add that to the list of each shape of failure that it can explain. Then run
/// <c>dotnet run --project framework/benchmarks -- marks</c>, which uses mutants (solutions with a planted bug). If the row points at the
/// bug in fewer than two of three reports, make <see cref="TrustIn"/> return <see cref="Trust.None"/> for it.</para>
/// </remarks>
internal static class Ranking
{
    // The kinds of fact that can explain each shape of failure. In each list, an earlier kind is nearer to the bug.
    private static readonly FactKind[] OfStall = [StallingException, LastTimer, Wait, Divergence, Loss, Delivery, LostRequest];
    // A stall in which a server never reacts to a value as its protocol demands. A server that has received the value needs no timer to
    // fetch it, so here LastTimer ranks below Delivery.
    private static readonly FactKind[] OfDemand = [StallingException, Wait, Divergence, Loss, Delivery, LastTimer, LostRequest];
    private static readonly FactKind[] OfBudget = [Undoing, FailingTurn];
    private static readonly FactKind[] OfTrafficBudget = [Undoing, Traffic];
    private static readonly FactKind[] OfWrongResult =
        [Divergence, Loss, LostRequest, LastWrite, Undoing, AnswerSetter, LastSetter, Result];
    private static readonly FactKind[] OfWrongState =
        [Divergence, Loss, Revival, Reset, Vote, Delivery, Undoing, LastSetter, FailingTurn];
    private static readonly FactKind[] OfFailedCode = [FailingTurn];

    /// <summary>Returns the informative facts, the most relevant first, with <see cref="Evidence.IsCause"/> set. Facts of equal rank keep
    /// their order.</summary>
    public static List<Evidence> RankFacts(FailureScene scene, IReadOnlyList<Evidence> facts)
    {
        var kinds = KindsThatExplain(scene);
        // Drop rows that would say only that some code ran, without even naming a line.
        var informative = facts.Where(fact => fact is not { IsBlankTurn: true, Source: null }).ToList();
        var adjusted = IsExplainedByRestart(scene, informative) ? informative.ConvertAll(SetAsideIfOtherOrFailingTurn) : informative;
        var withCauses = WithCauses(scene, adjusted, kinds);

        // The facts that can explain the failure come first, in the order of their kinds. The others follow by relevance.
        var explaining = kinds.SelectMany(kind => CandidatesOf(kind, withCauses)).ToList();
        return [.. explaining, .. withCauses.Except(explaining).OrderBy(fact => fact.Relevance)];
    }

    /// <summary>Returns how reliably a cause points at the bug, as measured by the benchmark <c>marks</c>.</summary>
    public static Trust TrustIn(Evidence cause) => cause.Kind switch
    {
        // One class sent a request for another, as a client stub does for a lock. The run doesn't show which of the two is wrong.
        _ when cause.OuterCaller is not null => Trust.None,
        // The node restarted with an empty disk, so no code could have kept the value.
        Loss when cause.Input?.Variant == EventVariant.WithEmptyDisk => Trust.None,
        Loss or LastTimer => Trust.Line,
        // The run doesn't show whether the bug is in this change, in the data that it stored, or in the code that reads the data.
        LastWrite or AnswerSetter => Trust.None,
        Wait when cause.Event.Variant == EventVariant.ForDelay => Trust.Line,
        // Code that waits for a reply or a task is usually right, and the bug is in the code that should end the wait. A Declared event,
        // such as a broadcast in a protocol with generated tests, is different: it created the obligation that was not met, so it falls
        // through to Turn.
        Wait when cause.Event.Variant != EventVariant.Declared => Trust.None,
        _ => Trust.Turn,
    };

    private static FactKind[] KindsThatExplain(FailureScene scene) => scene.Shape switch
    {
        FailureShape.Stall => OfStall,
        FailureShape.UnmetDemand => OfDemand,
        FailureShape.WrongResult => OfWrongResult,
        FailureShape.WrongState => OfWrongState,
        FailureShape.OverBudget => scene.Run.Traffic is null ? OfBudget : OfTrafficBudget,
        _ => OfFailedCode,
    };

    // If a server votes, restarts, and votes for a rival, the restart explains the failure, unless there is an earlier symptom. The
    // unclassified facts and the code that finally failed would then only distract. A Reset is the turn in which the server forgot its
    // vote. If that turn's input is not the node's start, the Reset is only a guess.
    private static bool IsExplainedByRestart(FailureScene scene, List<Evidence> facts) =>
        scene.FirstSymptom == scene.FailureEvent && facts.Exists(fact => fact is { Kind: Reset, Input.Event: EventKind.Start });

    // Only a verbose report shows a fact with Relevance.Aside.
    private static Evidence SetAsideIfOtherOrFailingTurn(Evidence fact) =>
        fact.Kind is Other or FailingTurn ? fact with { Relevance = Relevance.Aside } : fact;

    private static List<Evidence> WithCauses(FailureScene scene, List<Evidence> facts, FactKind[] kinds)
    {
        // If the chain of waits ends in a handler that simply replied, no wait counts as a cause. The run doesn't show whether the bug is
        // in that reply, in the request, or in the state from which the handler replied.
        bool endsInReply = CandidatesOf(Wait, facts).Any(end => end.IsReplyOnly);
        var causalKinds = endsInReply ? kinds.Except([Wait]).ToArray() : kinds;
        // Nothing is a cause if the run may have stalled only because a call of the scenario was still queued for a busy client.
        return facts.ConvertAll(fact => fact with { IsCause = !scene.MayBeFaultOfScenario && IsCause(fact) });

        bool IsCause(Evidence fact) =>
            causalKinds.Contains(fact.Kind) && IsEligible(fact) && scene.Past.Includes(fact.Node, fact.At)
                && !Bystander.IsUnrelated(scene, fact);
    }

    // Returns the facts of one kind that move to the front. From a chain of waits, only the last eligible link does, because it is nearest
    // to the bug. The earlier links rank with the remaining facts, but may still be causes.
    private static IEnumerable<Evidence> CandidatesOf(FactKind kind, List<Evidence> facts)
    {
        var found = facts.Where(fact => fact.Kind == kind && IsEligible(fact));
        return kind == Wait ? found.TakeLast(1) : found;
    }

    private static bool IsEligible(Evidence fact)
    {
        // A wait without a source line is about the suite's own nodes or faults, and not about the student's code.
        bool isAboutSuite = fact is { Kind: Wait, Source: null };
        return fact.Relevance == Relevance.Supporting && !isAboutSuite;
    }
}

/// <summary>How precisely a kind of cause points at the bug in at least two of three reports on mutants. Later members are more
/// precise.</summary>
internal enum Trust
{
    /// <summary>The cause is too unreliable to be marked.</summary>
    None,

    /// <summary>The buggy code ran on that node at that instant, or the cause is the fault that this code mishandles. The row is
    /// marked.</summary>
    Turn,

    /// <summary>The cause's source line is inside the buggy member. The row is marked, and annotations and editors point there.</summary>
    Line,
}
