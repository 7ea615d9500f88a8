using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Chooses the faults of other runs that are tried as distractors. The more plausible ones tend to come first.</summary>
/// <remarks>A fault has one of two forms: it is a separate step, or it is at a <i>point</i> within a step, as in "after the 1st save of
/// server/2: crash server/2 for a moment". Faults with the answer's form come first, so that the form doesn't give the answer
/// away.</remarks>
internal static class FaultCandidates
{
    private const int OfFormMax = 30;

    // Within a form, the lowest rank comes first. A rank is a random number below the spread, plus the penalties.
    private const int RankSpread = 100;
    private const int OtherNodePenalty = 40;
    private const int IdleNodePenalty = RankSpread;

    public static IEnumerable<FaultStep> InOrder(IEnumerable<Run> runs, Run failing, PlanStep answer, Random random) => runs
        .Where(run => run.Scenario == failing.Scenario)
        .SelectMany(run => run.Faults).DistinctBy(fault => fault.Step.Text)
        .Where(fault => IsSimple(fault.Step))
        .OrderBy(fault => random.Next(RankSpread) + Penalty(fault.Step, failing, answer))
        .GroupBy(fault => fault.Step.IsAtPoint).OrderBy(form => form.Key != answer.IsAtPoint)
        .SelectMany(form => form.Take(OfFormMax));

    private static bool IsSimple(PlanStep step)
    {
        bool isAtLaterPoint = step.IsAtPoint && !step.Text.Contains(" the 1st ", StringComparison.Ordinal);
        bool namesNodeTwice = Wording.NodesIn(step.Action).CountBy(node => node).Any(node => node.Value > 1);
        return !isAtLaterPoint && !namesNodeTwice;
    }

    // A fault is less plausible if the first node that it names is not one of the answer's, or sends nothing while the plan runs.
    private static int Penalty(PlanStep fault, Run failing, PlanStep answer)
    {
        var senders = failing.Trace.TakeWhile(happened => !Steps.IsRepair(happened))
            .Where(happened => happened.Event is EventKind.Send or EventKind.Reply).Select(happened => happened.Node).Distinct();
        return (FirstNodeIsIn([answer.Text]) ? 0 : OtherNodePenalty) + (FirstNodeIsIn(senders) ? 0 : IdleNodePenalty);

        bool FirstNodeIsIn(IEnumerable<string> texts) =>
            Wording.NodesIn(fault.Text).Take(1).Intersect(texts.SelectMany(Wording.NodesIn)).Any();
    }
}
