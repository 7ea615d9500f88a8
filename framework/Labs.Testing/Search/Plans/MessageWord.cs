using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Formats and parses the reference to an earlier message in a step of a saved plan, as in <c>deliver the 1st Put from client/0 to
/// server/0 of step 3</c>.</summary>
/// <remarks>A <see cref="PointName"/> counts messages only within one step, so the reference adds the number of the step during which the
/// message became due.</remarks>
internal static class MessageWord
{
    public static StepWord<(PointName Name, int Step)> For(World world) => new(
        "MESSAGE",
        message => $"{message.Name}{PlanStep.Reference}{message.Step}",
        text => Read(text, world.Nodes),
        () => "a message such as 'the 1st TYPE from NODE to NODE of step 3'")
    {
        Examples = from node in world.Nodes.Take(1)
                   from type in world.Network.HandledRequests.Order(StringComparer.Ordinal).Take(1)
                   select $"{new PointName(type, node, node, IsReply: false, Ordinal: 1)}{PlanStep.Reference}1",
    };

    // Returns whether the text is valid, and its value. A point without a sender names an effect, such as a save, and not a message.
    private static (bool, (PointName, int)) Read(string text, IReadOnlyList<SimulatedNode> nodes) =>
        text.Split(PlanStep.Reference) is [var name, var digits]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int step)
        && PointName.Read(name, nodes) is { From: not null } point
            ? (true, (point, step))
            : default;
}
