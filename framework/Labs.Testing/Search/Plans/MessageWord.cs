using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The word with which a plan names an earlier message: by its point, and the number of its step.</summary>
internal static class MessageWord
{
    public static StepWord<(PointName Name, int Step)> For(World world) => new(
        "MESSAGE",
        at => $"{at.Name}{PlanStep.Reference}{at.Step}",
        text => Read(text, world.Nodes),
        () => "a message such as 'the 1st TYPE from NODE to NODE of step 3'")
    {
        Examples = from node in world.Nodes.Take(1)
                   from type in world.Network.HandledRequests.Order(StringComparer.Ordinal).Take(1)
                   select $"{new PointName(type, node, node, IsReply: false, Ordinal: 1)}{PlanStep.Reference}1",
    };

    private static (bool, (PointName, int)) Read(string text, IReadOnlyList<SimulatedNode> nodes) =>
        text.Split(PlanStep.Reference) is [var name, var digits]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int step)
        && PointName.Read(name, nodes) is { From: not null } point
            ? (true, (point, step))
            : default;
}
