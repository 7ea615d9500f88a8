using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The name of a point within a step, such as 'the 2nd save of raft/1' or 'the 1st reply to Put from server/0 to
/// client/1'.</summary>
/// <param name="What">The type of the request, or the word for the effect.</param>
/// <param name="Node">The receiver of the message, or the node that has the effect.</param>
/// <param name="From">The sender of the message; null for an effect.</param>
/// <param name="Ordinal">The number among the equal points of the step, from 1.</param>
internal readonly partial record struct PointName(string What, SimulatedNode Node, SimulatedNode? From, bool IsReply, int Ordinal = 0)
{
    /// <summary>The word in place of a type, with which the messages of all types are counted together.</summary>
    public const string AnyType = "request";

    public const string Examples = "'the 2nd save of NODE', 'the 1st TYPE from NODE to NODE' or 'the 1st reply to TYPE from NODE to NODE'";

    /// <summary>The name as the beginning of a step.</summary>
    public string AsTime => $"{(From is null ? "after" : "at")} {this}";

    /// <summary>Reads a name; returns null if the text has another form.</summary>
    /// <exception cref="FormatException">It names a node that doesn't exist.</exception>
    public static PointName? Read(string text, IReadOnlyList<SimulatedNode> nodes)
    {
        if (Form().Match(text) is not { Success: true, Groups: var parts })
            return null;
        int ordinal = int.Parse(parts["ordinal"].Value, CultureInfo.InvariantCulture);
        return new(parts["what"].Value, Find("node"), parts["from"].Success ? Find("from") : null, parts["reply"].Success, ordinal);

        SimulatedNode Find(string part) =>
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

    [GeneratedRegex(
        @"\Athe (?<ordinal>[1-9][0-9]{0,6})(?:st|nd|rd|th) (?:(?<reply>reply to )?(?<what>\S+) from (?<from>.+) to|(?<what>.+) of) (?<node>.+)\z",
        RegexOptions.None,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
