using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Names a <i>point</i>, a moment within a step of a randomized test at which a fault can be injected, so that the test's saved
/// steps (its <i>plan</i>) can refer to that moment.</summary>
/// <remarks>
/// <para>There is a point just after an <i>effect</i> of a node, such as 'the 2nd save of raft/1', and just before a message arrives, such
/// as 'the 1st reply to Put from server/0 to client/1'. Points are counted within their step, so a name usually still fits after other
/// steps have been removed from the plan.</para>
/// <para>These names are stored in plan files. <see cref="Read"/> must parse everything that <see cref="ToString"/> writes.</para>
/// </remarks>
/// <param name="What">For a message, the type of the request, even if the message is the reply. For an effect, its name, such as
/// <c>save</c>.</param>
/// <param name="Node">The receiver of the message, or the node that caused the effect.</param>
/// <param name="From">The sender of the message; null for an effect.</param>
/// <param name="Ordinal">The position among the step's points that agree in all other fields, from 1. It is 0 until the point has been
/// counted.</param>
internal readonly partial record struct PointName(string What, SimulatedNode Node, SimulatedNode? From, bool IsReply, int Ordinal = 0)
{
    /// <summary>A wildcard for the type: 'the 3rd request from A to B' counts the requests of all types together, so that a plan need not
    /// know a solution's types.</summary>
    public const string AnyType = "request";

    /// <summary>The valid forms of a name, for error messages.</summary>
    public const string Examples = "'the 2nd save of NODE', 'the 1st TYPE from NODE to NODE' or 'the 1st reply to TYPE from NODE to NODE'";

    /// <summary>The name as the prefix of a step in a plan: 'at ...' for a message, and 'after ...' for an effect.</summary>
    public string AsStepPrefix => $"{(From is null ? "after" : "at")} {this}";

    /// <summary>Parses a name. Returns null if the text doesn't have the form of a name.</summary>
    /// <exception cref="FormatException">The text has the right form, but names a node that doesn't exist.</exception>
    public static PointName? Read(string text, IReadOnlyList<SimulatedNode> nodes)
    {
        if (NamePattern().Match(text) is not { Success: true, Groups: var parts })
            return null;
        int ordinal = int.Parse(parts["ordinal"].Value, CultureInfo.InvariantCulture);
        return new(parts["what"].Value, FindNode("node"), parts["from"].Success ? FindNode("from") : null, parts["reply"].Success, ordinal);

        SimulatedNode FindNode(string part) =>
            nodes.FirstOrDefault(node => node.Address == parts[part].Value) ?? throw NoSuchNode(parts[part].Value);

        FormatException NoSuchNode(string wrong)
        {
            string[] all = [.. nodes.Select(node => node.Address)];
            return new($"there is no node '{wrong}'; {StepReader.Suggestion(wrong, all)}write one of {string.Join(", ", all)}");
        }
    }

    public override string ToString()
    {
        string suffix = (Ordinal % 100) is 11 or 12 or 13 ? "th" : (Ordinal % 10) switch { 1 => "st", 2 => "nd", 3 => "rd", _ => "th" };
        string where = From is null ? "of" : $"from {From.Address} to";
        return $"the {Ordinal}{suffix} {(IsReply ? "reply to " : "")}{What} {where} {Node.Address}";
    }

    // Matches "the Nth [reply to ]TYPE from NODE to NODE" or "the Nth EFFECT of NODE". Seven digits always fit into an int.
    [GeneratedRegex(
        @"\Athe (?<ordinal>[1-9][0-9]{0,6})(?:st|nd|rd|th) (?:(?<reply>reply to )?(?<what>\S+) from (?<from>.+) to|(?<what>.+) of) (?<node>.+)\z",
        RegexOptions.None,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NamePattern();
}
