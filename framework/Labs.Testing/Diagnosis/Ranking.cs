using Labs.Simulation;
using static Labs.Testing.FactKind;

namespace Labs.Testing;

/// <summary>Orders the facts by the kind of failure, and decides which of them are causes. The first cause may be the lead.</summary>
/// <remarks>
/// <para>A cause has a kind that ties it to such a failure, and lies in the failure's causal past.</para>
/// <para>A report marks the lead with <c>&gt;</c>. To let a new kind of row get that mark, give it its own <see cref="FactKind"/>, and add
/// that to the list of each kind of failure that it can explain. Then run the benchmark <c>marks</c>. If the row points at the bug in fewer
/// than two of three reports, make <see cref="TrustIn"/> return <see cref="Trust.None"/> for it.</para>
/// </remarks>
internal static class Ranking
{
    // In each list, an earlier kind is nearer to the bug.
    private static readonly FactKind[] OfStall = [StallingException, LastTimer, Wait, Divergence, Loss, Delivery, LostRequest];
    private static readonly FactKind[] OfDemand = [StallingException, Wait, Divergence, Loss, Delivery, LastTimer, LostRequest];
    private static readonly FactKind[] OfBudget = [Undoing, FailingTurn];
    private static readonly FactKind[] OfWrongResult =
        [Divergence, Loss, LostRequest, LastWrite, Undoing, AnswerSetter, LastSetter, Result];
    private static readonly FactKind[] OfWrongState =
        [Divergence, Loss, Revival, Reset, Consent, Delivery, Undoing, LastSetter, FailingTurn];
    private static readonly FactKind[] OfFailedCode = [FailingTurn];

    /// <summary>Returns the facts that say something, the most relevant one first. Equally relevant facts keep their order.</summary>
    public static List<Evidence> Order(FailureScene scene, IReadOnlyList<Evidence> facts)
    {
        var kinds = KindsFor(scene);
        var telling = facts.Where(fact => fact is not { IsBlankTurn: true, Source: null }).ToList();
        // A restart between two consents explains the failure, unless a probe names an earlier one. Any other reset is only a guess.
        if (scene.FirstSymptom == scene.FailureEvent && telling.Exists(fact => fact is { Kind: Reset, Input.Event: EventKind.Start }))
            telling = telling.ConvertAll(fact => fact.Kind is Other or FailingTurn ? fact with { Relevance = Relevance.Aside } : fact);
        // The run doesn't show whether the answer is wrong, or the request, or the state from which the handler answers.
        bool isChainOpen = MostTelling(Wait, telling).Any(end => end.IsPlainAnswer);
        var causes = isChainOpen ? kinds.Except([Wait]).ToArray() : kinds;
        var marked = telling.Select(fact => fact with { IsCause = !scene.MayBeFaultOfScenario && IsCause(fact) }).ToList();
        var first = kinds.SelectMany(kind => MostTelling(kind, marked)).ToList();
        return [.. first, .. marked.Except(first).OrderBy(fact => fact.Relevance)];

        bool IsCause(Evidence fact) =>
            causes.Contains(fact.Kind) && CanLead(fact) && scene.Past.Has(fact.Node, fact.At) && !Bystander.Is(scene, fact);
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
        Wait when cause.Event.Variant != EventVariant.Declared => Trust.None,
        _ => Trust.Turn,
    };

    private static FactKind[] KindsFor(FailureScene scene)
    {
        // A server that has got the demanded value needs no timer to get it.
        if (scene.IsStall)
            return scene.Demand is null ? OfStall : OfDemand;
        if (scene.Run.Failure?.Kind == FailureKind.Budget)
            return scene.Run.Traffic is null ? OfBudget : [Undoing, Traffic];
        if (!scene.IsJudged)
            return OfFailedCode;
        return scene.Operation is null ? OfWrongState : OfWrongResult;
    }

    private static bool CanLead(Evidence fact)
    {
        // A link of a chain without a line is about the suite's own nodes and faults.
        bool isSuiteLink = fact is { Kind: Wait, Source: null };
        return fact.Relevance == Relevance.Supporting && !isSuiteLink;
    }

    private static IEnumerable<Evidence> MostTelling(FactKind kind, List<Evidence> facts)
    {
        var found = facts.Where(fact => fact.Kind == kind && CanLead(fact));
        // The end of a chain is nearest to the bug.
        return kind == Wait ? found.TakeLast(1) : found;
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
