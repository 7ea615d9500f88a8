using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A step of a plan that harms a node, a link or a message.</summary>
internal sealed record FaultStep(PlanStep Step, StepRole Role)
{
    public string Key => Step.Key;

    public bool LosesMessages => Role is StepRole.Cut or StepRole.Loss;

    /// <summary>Whether two faults do the same to one node, so that only details of timing tell their effects apart.</summary>
    public bool IsLike(FaultStep other) => (Role == other.Role || (LosesMessages && other.LosesMessages))
        && (Wording.NodesIn(Step.Text).Intersect(Wording.NodesIn(other.Step.Text)).Any() || Step.Text == other.Step.Text);
}
