using Labs.Simulation;
using static Labs.Testing.FactKind;

namespace Labs.Testing;

/// <summary>Orders the facts by the failure's shape, and decides which of them are causes. The first cause may be the lead.</summary>
/// <remarks>
/// <para>A cause has a kind that can explain this shape, lies in the failure's causal past, and is not a <see cref="Bystander"/>. For
/// example, after a wrong result, the <see cref="Loss"/> of its key comes before the line that has made the <see cref="Result"/>.</para>
/// <para>The order and the causes are decided separately. The supporting facts of these kinds, the <i>candidates</i>, come first,
/// even those that are not causes.</para>
/// <para>A report marks the lead with <c>&gt;</c>. To let a new kind of row get that mark, give it its own <see cref="FactKind"/>, and add
/// that to the list of each shape of failure that it can explain. Then run the benchmark <c>marks</c>. If the row points at the bug in
/// fewer than two of three reports, make <see cref="TrustIn"/> return <see cref="Trust.None"/> for it.</para>
/// </remarks>
internal static class Ranking
{
    // The kinds of fact that can explain each shape of failure. In each list, an earlier kind is nearer to the bug.
    private static readonly FactKind[] OfStall = [StallingException, LastTimer, Wait, Divergence, Loss, Delivery, LostRequest];
    // A server that has got the demanded value needs no timer to get it, so LastTimer comes later here.
    private static readonly FactKind[] OfDemand = [StallingException, Wait, Divergence, Loss, Delivery, LastTimer, LostRequest];
    private static readonly FactKind[] OfBudget = [Undoing, FailingTurn];
    private static readonly FactKind[] OfTrafficBudget = [Undoing, Traffic];
    private static readonly FactKind[] OfWrongResult =
        [Divergence, Loss, LostRequest, LastWrite, Undoing, AnswerSetter, LastSetter, Result];
    private static readonly FactKind[] OfWrongState =
        [Divergence, Loss, Revival, Reset, Vote, Delivery, Undoing, LastSetter, FailingTurn];
    private static readonly FactKind[] OfFailedCode = [FailingTurn];

    /// <summary>Returns the facts that say something, the most relevant one first. Equally relevant facts keep their order.</summary>
    public static List<Evidence> Order(FailureScene scene, IReadOnlyList<Evidence> facts)
    {
        var kinds = KindsThatExplain(scene);
        // The row of a blank turn without a line would say only that the code has run.
        var informative = facts.Where(fact => fact is not { IsBlankTurn: true, Source: null }).ToList();
        var weighed = IsExplainedByRestart(scene, informative) ? informative.ConvertAll(SetAsideIfOtherOrFailingTurn) : informative;
        var judged = WithCauses(scene, weighed, kinds);

        // The facts that can explain the failure come first, in the order of their kinds. The others follow by relevance.
        var explaining = kinds.SelectMany(kind => CandidatesOf(kind, judged)).ToList();
        return [.. explaining, .. judged.Except(explaining).OrderBy(fact => fact.Relevance)];
    }

    /// <summary>Returns how far a cause points at the bug. The benchmark <c>marks</c> measures that on mutants.</summary>
    public static Trust TrustIn(Evidence cause) => cause.Kind switch
    {
        // The run doesn't show whether the class that sends is wrong, or the one that calls it.
        _ when cause.Outer is not null => Trust.None,
        // No code can keep a value on an empty disk.
        Loss when cause.Input?.Variant == EventVariant.WithEmptyDisk => Trust.None,
        Loss or LastTimer => Trust.Line,
        // The run doesn't show whether this change is wrong, or its data, or the code that reads it.
        LastWrite or AnswerSetter => Trust.None,
        Wait when cause.Event.Variant == EventVariant.ForDelay => Trust.Line,
        // Code that waits for a reply or a task is usually right. The bug is in the code that should end the wait.
        // An event that a protocol has declared is the exception: it has made the demand.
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

    // If a server votes, restarts, and votes for a rival, the restart explains the failure, unless there is an earlier symptom. A reset
    // by any other turn is only a guess.
    private static bool IsExplainedByRestart(FailureScene scene, List<Evidence> facts) =>
        scene.FirstSymptom == scene.FailureEvent && facts.Exists(fact => fact is { Kind: Reset, Input.Event: EventKind.Start });

    private static Evidence SetAsideIfOtherOrFailingTurn(Evidence fact) =>
        fact.Kind is Other or FailingTurn ? fact with { Relevance = Relevance.Aside } : fact;

    private static List<Evidence> WithCauses(FailureScene scene, List<Evidence> facts, FactKind[] kinds)
    {
        // No wait is a cause if the chain ends in a handler's plain answer. The run doesn't show whether that answer is wrong, or the
        // request, or the state from which the handler answers.
        bool endsInPlainAnswer = CandidatesOf(Wait, facts).Any(end => end.IsPlainAnswer);
        var causalKinds = endsInPlainAnswer ? kinds.Except([Wait]).ToArray() : kinds;
        return facts.ConvertAll(fact => fact with { IsCause = !scene.MayBeFaultOfScenario && IsCause(fact) });

        bool IsCause(Evidence fact) =>
            causalKinds.Contains(fact.Kind) && CanBeCause(fact) && scene.Past.Has(fact.Node, fact.At) && !Bystander.Is(scene, fact);
    }

    // Returns the facts of one kind that go to the front. Of a chain of waits, that is only the last clue that can be a cause, which is
    // nearest to the bug. Earlier clues stay behind, but may still be causes.
    private static IEnumerable<Evidence> CandidatesOf(FactKind kind, List<Evidence> facts)
    {
        var found = facts.Where(fact => fact.Kind == kind && CanBeCause(fact));
        return kind == Wait ? found.TakeLast(1) : found;
    }

    private static bool CanBeCause(Evidence fact)
    {
        // A clue without a line is about the suite's own nodes and faults.
        bool isAboutSuite = fact is { Kind: Wait, Source: null };
        return fact.Relevance == Relevance.Supporting && !isAboutSuite;
    }
}

/// <summary>How far a kind of cause points at the bug, in at least two of three reports on mutants.</summary>
internal enum Trust
{
    /// <summary>It gets no mark.</summary>
    None,

    /// <summary>Its turn runs the wrong code, or is the fault that this code mishandles. It gets the mark.</summary>
    Turn,

    /// <summary>Its line is in the wrong member. Annotations and editors point there, too.</summary>
    Line,
}
