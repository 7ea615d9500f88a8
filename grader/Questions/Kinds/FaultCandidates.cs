using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Suggests distractors (wrong options) for the quiz question "which fault must be removed for this run to pass?". It borrows
/// faults from other runs of the same scenario, and tends to put the plausible ones first.</summary>
/// <remarks>A test is a list of steps, and a fault has one of two <i>forms</i>. It is either a step of its own, or is injected at a
/// <i>point</i> within another step. In the <c>Text</c> "after the 1st save of server/2: crash server/2 for a moment", the save is the
/// point, and the part after the colon is the <c>Action</c>. Faults with the same form as the answer come first, so that the form doesn't
/// give the answer away.</remarks>
internal static class FaultCandidates
{
    private const int CandidatesPerFormMax = 30;

    // Within a form, the lowest rank comes first. A rank is a random number below the spread, plus the penalties. So a penalty below the
    // spread only makes a later place likelier, while one that equals the spread puts a fault behind all that have no penalty.
    private const int RankSpread = 100;
    private const int OtherNodePenalty = 40;
    private const int IdleNodePenalty = RankSpread;

    /// <summary>Lists the faults to try, in order. The caller must still check that each leaves the answer unchanged.</summary>
    /// <param name="failing">The run that the question is about.</param>
    /// <param name="answer">The fault without which that run passes.</param>
    public static IEnumerable<FaultStep> InOrder(IEnumerable<QuizRun> runs, QuizRun failing, PlanStep answer, Random random) => runs
        .Where(run => run.Scenario == failing.Scenario)
        .SelectMany(run => run.Faults).DistinctBy(fault => fault.Step.Text)
        .Where(fault => IsSimple(fault.Step))
        .OrderBy(fault => random.Next(RankSpread) + Penalty(fault.Step, failing, answer))
        .GroupBy(fault => fault.Step.IsAtPoint).OrderBy(form => form.Key != answer.IsAtPoint)
        .SelectMany(form => form.Take(CandidatesPerFormMax));

    // Rejects a fault at any but the first point of its kind ("the 2nd save"), and one whose action names the same node twice.
    private static bool IsSimple(PlanStep step)
    {
        bool isAtLaterPoint = step.IsAtPoint && !step.Text.Contains(" the 1st ", StringComparison.Ordinal);
        bool namesNodeTwice = RunDescriber.NodesIn(step.Action).CountBy(node => node).Any(node => node.Value > 1);
        return !isAtLaterPoint && !namesNodeTwice;
    }

    // A fault is judged by the first node that it names. It gets one penalty if the answer doesn't name that node. It gets another if the
    // node is idle: it sends nothing in the failing run before the repair, the point at which the test ends all faults.
    private static int Penalty(PlanStep fault, QuizRun failing, PlanStep answer)
    {
        var senders = failing.Trace.TakeWhile(happened => !PlanEvents.IsRepair(happened))
            .Where(happened => happened.Event is EventKind.Send or EventKind.Reply).Select(happened => happened.Node).Distinct();
        return (FirstNodeIsIn([answer.Text]) ? 0 : OtherNodePenalty) + (FirstNodeIsIn(senders) ? 0 : IdleNodePenalty);

        bool FirstNodeIsIn(IEnumerable<string> texts) =>
            RunDescriber.NodesIn(fault.Text).Take(1).Intersect(texts.SelectMany(RunDescriber.NodesIn)).Any();
    }
}
