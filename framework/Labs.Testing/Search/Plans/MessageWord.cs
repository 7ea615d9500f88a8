using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Formats and parses an argument that refers to an earlier message, in a saved list of test steps (a <i>plan</i>).</summary>
/// <remarks>An example is <c>the 1st Put from client/0 to server/0 of step 3</c>. The first part is a <see cref="PointName"/>, which counts
/// messages only within one step. So the second part gives the number of the step during which the message was due to arrive.</remarks>
internal static class MessageWord
{
    public static StepWord<(PointName Name, int Step)> For(World world) => new(
        Name: "MESSAGE",
        Write: message => $"{message.Name}{PlanStep.Reference}{message.Step}",
        Read: text => Read(text, world.Nodes),
        Expected: () => "a message such as 'the 1st TYPE from NODE to NODE of step 3'")
    {
        Examples = from node in world.Nodes.Take(1)
                   from type in world.Network.HandledRequests.Order(StringComparer.Ordinal).Take(1)
                   select $"{new PointName(type, node, node, IsReply: false, Ordinal: 1)}{PlanStep.Reference}1",
    };

    // Returns whether the text is valid, and its value. A PointName without a sender (From) names a node's action, such as a save, and not
    // a message.
    private static (bool, (PointName, int)) Read(string text, IReadOnlyList<SimulatedNode> nodes) =>
        text.Split(PlanStep.Reference) is [var name, var digits]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int step)
        && PointName.Read(name, nodes) is { From: not null } point
            ? (true, (point, step))
            : default;
}
