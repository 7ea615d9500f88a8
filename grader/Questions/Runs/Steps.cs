using System.Text.RegularExpressions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Tells the steps that all searches share from those that a lab has added.</summary>
internal static partial class Steps
{
    /// <summary>Whether an event says that all faults end, after the last step of a plan.</summary>
    public static bool IsRepair(TraceEvent happened) => happened is { Event: EventKind.Story, Variant: EventVariant.EndsFault };

    /// <summary>Returns the step that an event begins; null for other events.</summary>
    public static PlanStep? At(TraceEvent happened) => happened is { Event: EventKind.Deviates, Value: { } key } ? PlanStep.Of(key) : null;

    /// <summary>Whether a key is that of a step that harms a node, a link or a message.</summary>
    public static bool IsFault(string key) => PlanStep.Of(key) is { } step && Fault().IsMatch(step.Action);

    /// <summary>Whether a step can call a node or move its clock. The others show in the node's own events.</summary>
    public static bool IsInput(PlanStep step) => !Fault().IsMatch(step.Action) && !Passive().IsMatch(step.Action);

    /// <summary>Whether two faults do the same to one node, so that only details of timing tell their effects apart.</summary>
    public static bool AreAlike(string one, string other)
    {
        var (first, second) = (PlanStep.Of(one)!, PlanStep.Of(other)!);
        return Harm(first) == Harm(second)
            && (Wording.NodesIn(first.Text).Intersect(Wording.NodesIn(second.Text)).Any() || first.Text == second.Text);
    }

    /// <summary>Whether a fault keeps messages from arriving.</summary>
    public static bool LosesMessages(string fault) => Harm(PlanStep.Of(fault)!) == "cut";

    private static string Harm(PlanStep step) =>
        step.Action.Split(' ')[0] is var verb and not ("separate" or "lose" or "hold") ? verb : "cut";

    [GeneratedRegex(@"\A(crash|pause|cut|separate|lose|hold|duplicate) ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Fault();

    [GeneratedRegex(
        @"\A(wait|stall|deliver|recover|after the repair,|from now on,) ",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Passive();
}
