using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A step of a test's plan that injects a fault, such as <c>crash raft/1 for 250 ms</c>. A quiz offers such steps as options when
/// it asks which fault makes a run fail.</summary>
internal sealed record FaultStep(PlanStep Step, StepRole Role)
{
    public string Key => Step.Key;

    public bool LosesMessages => Role is StepRole.Cut or StepRole.Loss;

    /// <summary>Whether two faults do the same kind of harm to the same node. They would be unfair as options of one question, because only
    /// details of timing tell their effects apart.</summary>
    public bool IsLike(FaultStep other) => (Role == other.Role || (LosesMessages && other.LosesMessages))
        && (RunDescriber.NodesIn(Step.Text).Intersect(RunDescriber.NodesIn(other.Step.Text)).Any() || Step.Text == other.Step.Text);
}
