using Labs.Simulation;
using static Labs.Testing.FactKind;

namespace Labs.Testing;

/// <summary>Orders the facts of a failure report so that the best lead on the bug comes first, and decides which facts count as
/// causes.</summary>
/// <remarks>
/// <para>For example, a get returns a stale value, and three facts are found: a server crashed (<see cref="Other"/>), a line returned the
/// value (<see cref="Result"/>), and a command overwrote the key (<see cref="Loss"/>). Three separate decisions follow:</para>
/// <para>1. Order. Each shape of failure has a list of the kinds of fact that can explain it. Facts of these kinds move to the front, in
/// the list's order, unless they have been demoted to background. Here that gives the loss, the result, and then the crash.</para>
/// <para>2. Causes. A fact of a listed kind is a <i>cause</i> if it is not demoted, can have influenced the failure, and is not about
/// another key or operation. This doesn't affect the order. If the loss came after the get, it stays first, but only the result is a
/// cause.</para>
/// <para>3. The mark. The report marks the first cause with <c>&gt;</c>, unless <see cref="TrustIn"/> says that it is too
/// unreliable.</para>
/// <para>To let a new kind of row get the mark, give it its own <see cref="FactKind"/>, and add that to each list whose failure it can
/// explain. After this or any reordering, run <c>dotnet run --project framework/benchmarks -- marks</c>, which checks the marks on
/// solutions with a planted bug. If a kind points at the bug in fewer than two of three reports, make <see cref="TrustIn"/> return
/// <see cref="Trust.None"/> for it.</para>
/// </remarks>
internal static class Ranking
{
    // In each list, an earlier kind is usually nearer to the bug: the point where something first went wrong precedes the code that merely
    // passed the damage on. FactKind defines each kind in full.

    // A timeout. The Wait facts form a chain, in order: A waits for B, which waits for C.
    private static readonly FactKind[] OfStall = [StallingException, LastTimer, Wait, Divergence, Loss, Delivery, LostRequest];

    // A timeout in which a server never reacts to a value as its protocol demands. A server that has received the value needs no timer to
    // fetch it, so here LastTimer ranks below Delivery.
    private static readonly FactKind[] OfDemand = [StallingException, Wait, Divergence, Loss, Delivery, LastTimer, LostRequest];

    // An exceeded limit. The second list is for a limit on messages or bytes.
    private static readonly FactKind[] OfBudget = [Undoing, FailingTurn];
    private static readonly FactKind[] OfTrafficBudget = [Undoing, Traffic];

    // A wrong answer. Damage to the key comes first, and the line that returned the answer comes last.
    private static readonly FactKind[] OfWrongResult =
        [Divergence, Loss, LostRequest, LastWrite, Undoing, AnswerSetter, LastSetter, Result];

    // A broken invariant, such as two leaders. Damaged state comes first, and the code that the check rejected comes last.
    private static readonly FactKind[] OfWrongState =
        [Divergence, Loss, Revival, Reset, Vote, Delivery, Undoing, LastSetter, FailingTurn];

    // Anything else, such as an exception.
    private static readonly FactKind[] OfFailedCode = [FailingTurn];

    /// <summary>Returns the informative facts, the most relevant first, with <see cref="Evidence.IsCause"/> set. Facts of equal rank keep
    /// their order.</summary>
    public static List<Evidence> RankFacts(FailureScene scene, IReadOnlyList<Evidence> facts)
    {
        var kinds = KindsThatExplain(scene);
        // Drop rows that would say only that some code ran, without even naming a line.
        var informative = facts.Where(fact => fact is not { IsBlankTurn: true, Sources: [] }).ToList();
        var adjusted = IsExplainedByRestart(scene, informative) ? informative.ConvertAll(SetAsideIfOtherOrFailingTurn) : informative;
        var withCauses = WithCauses(scene, adjusted, kinds);

        var front = kinds.SelectMany(kind => FrontFactsOf(kind, withCauses)).ToList();
        return [.. front, .. withCauses.Except(front).OrderBy(fact => fact.Relevance)];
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
        // Code that waits for a reply or a task is usually right, and the bug is in the code that should end the wait. The exception is a
        // Declared event, such as a broadcast that is never delivered. Its row shows the code that began the unfinished work, and gets
        // Turn.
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

    // If a server votes, restarts, forgets its vote (a Reset), and votes for a rival, the restart explains the failure, unless there is an
    // earlier symptom. The unclassified facts and the code that finally failed would then only distract. A Reset that is not a restart
    // doesn't suffice, because it is inferred only from which fields changed.
    private static bool IsExplainedByRestart(FailureScene scene, List<Evidence> facts) =>
        scene.FirstSymptom == scene.FailureEvent && facts.Exists(fact => fact is { Kind: Reset, Input.Event: EventKind.Start });

    // Only a verbose report shows a fact with Relevance.Aside.
    private static Evidence SetAsideIfOtherOrFailingTurn(Evidence fact) =>
        fact.Kind is Other or FailingTurn ? fact with { Relevance = Relevance.Aside } : fact;

    private static List<Evidence> WithCauses(FailureScene scene, List<Evidence> facts, FactKind[] kinds)
    {
        // If the chain of waits ends in a handler that simply replied, no wait counts as a cause. The run doesn't show whether the bug is
        // in that reply, in the request, or in the state from which the handler replied.
        bool endsInReply = FrontFactsOf(Wait, facts).Any(end => end.IsReplyOnly);
        var causalKinds = endsInReply ? kinds.Except([Wait]).ToArray() : kinds;
        // Nothing is a cause if the run may have stalled only because a call of the scenario was still queued for a busy client.
        return facts.ConvertAll(fact => fact with { IsCause = !scene.MayBeFaultOfScenario && IsCause(fact) });

        bool IsCause(Evidence fact) =>
            causalKinds.Contains(fact.Kind) && IsWorthBlaming(fact) && scene.Past.Includes(fact.Node, fact.At)
                && !Bystander.IsUnrelated(scene, fact) && !scene.MayBeOfCorrectResult(fact.Event);
    }

    // Returns the facts of one kind that move to the front. From a chain of waits, only the last link that is worth blaming does, because
    // it is nearest to the bug. The earlier links rank with the remaining facts, but may still be causes.
    private static IEnumerable<Evidence> FrontFactsOf(FactKind kind, List<Evidence> facts)
    {
        var found = facts.Where(fact => fact.Kind == kind && IsWorthBlaming(fact));
        return kind == Wait ? found.TakeLast(1) : found;
    }

    private static bool IsWorthBlaming(Evidence fact)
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

    /// <summary>The buggy code ran on the row's node at the row's time, or the row shows the fault that exposes the bug, such as the
    /// restart after a missing save. The row is marked.</summary>
    Turn,

    /// <summary>The cause's source line is inside the buggy member. The row is marked, and annotations and editors point there.</summary>
    Line,
}
