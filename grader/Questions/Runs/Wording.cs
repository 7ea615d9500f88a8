using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Describes the events of one run in words.</summary>
/// <remarks>If there is only one group of servers, they are called <c>server 1</c>, as in the suite's messages.</remarks>
internal sealed partial class Wording
{
    private readonly string[] _nodes;
    private readonly bool _hasOneGroup;

    public Wording(Run run)
    {
        _nodes = [.. run.Trace.Where(one => one.Kind == "start" && one.Node.Contains('/')).Select(one => one.Node).Distinct()];
        _hasOneGroup = _nodes.Select(GroupOf).Distinct().Count(group => group != "client") == 1;
    }

    /// <summary>Formats a virtual time in milliseconds.</summary>
    public static string Time(TimeSpan time) =>
        (time.Ticks / (decimal)TimeSpan.TicksPerMillisecond).ToString("0.0", CultureInfo.InvariantCulture);

    /// <summary>Returns a message or a saved state in its short form, such as <c>Vote(Term=3)</c>.</summary>
    public static string Content(TraceEvent happened)
    {
        string link = happened.Kind is "send" or "reply" ? " to " : " from ";
        int end = happened.Peer is null ? -1 : happened.Text.LastIndexOf(link, StringComparison.Ordinal);
        // Whether each open brace is a record's. Those of dictionaries and of JSON stay.
        var open = new Stack<bool>();
        return Punctuation().Replace(end < 0 ? happened.Text : happened.Text[..end], part =>
        {
            var type = part.Groups["type"];
            if (type.Success || part.Value == "{") open.Push(type.Success);
            if (type.Success) return $"{type.Value}(";
            return part.Value == " = " ? "=" : part.Value is "}" or " }" && open.TryPop(out bool isRecord) && isRecord ? ")" : part.Value;
        });
    }

    /// <summary>Returns a failure's reason without the handout's section, and without what a probe has already said.</summary>
    public static string Reason(Failure failure) => PlainText.Line(failure.Violation.WithoutLinks(), 330);

    /// <summary>Whether the first node that a text names is this one; null if it names none.</summary>
    public static bool? IsAbout(string text, string node) => Mention().Match(text) is { Success: true } first
        ? first.Groups["id"].Value == IdOf(node)
            && (first.Groups["group"].Value == GroupOf(node) || (first.Groups["group"].Value == "server" && GroupOf(node) != "client"))
        : null;

    /// <summary>Lists the addresses in a text.</summary>
    public static IEnumerable<string> NodesIn(string text) => Address().Matches(text).Select(address => address.Groups["node"].Value);

    /// <summary>Names the nodes, as in <c>server 0 to server 2, client 0</c>.</summary>
    public string Cast() => string.Join(
        ", ", _nodes.GroupBy(GroupOf).Select(group => NameOf(group.First()) + (group.Count() > 1 ? $" to {NameOf(group.Last())}" : "")));

    /// <summary>Replaces the addresses in a text by names.</summary>
    public string Named(string text) => Address().Replace(
        text, address => _nodes.Contains(address.Groups["node"].Value) ? NameOf(address.Groups["node"].Value) : address.Value);

    public string NameOf(string node) => _hasOneGroup && GroupOf(node) != "client" ? $"server {IdOf(node)}"
        : GroupOf(node).Any(char.IsDigit) ? node : node.Replace('/', ' ');

    /// <summary>Names a node with the size of its group.</summary>
    public string Introduce(string node) =>
        _nodes.Count(other => GroupOf(other) == GroupOf(node)) is > 1 and var size && GroupOf(node) != "client"
        ? $"{NameOf(node)} (of {size})"
        : NameOf(node);

    /// <summary>Says what a node does in an event.</summary>
    public string Action(TraceEvent happened) => PlainText.Line(
        happened.Kind switch
        {
            "start" => happened.Text.Length == 0 ? "starts" : $"restarts {happened.Text.Split(", ", 2)[^1]}",
            "crash" => $"crashes {Named(happened.Text)}".TrimEnd(),
            "pause" => "is paused, from its next await on",
            "resume" => "resumes",
            "send" => $"sends {Content(happened)} to {NameOf(happened.Peer!)}",
            "receive" => $"receives {Content(happened)} from {NameOf(happened.Peer!)}",
            "reply" => $"replies {Content(happened)} to {NameOf(happened.Peer!)}",
            "answer" => $"gets the reply {Content(happened)} from {NameOf(happened.Peer!)}",
            "timeout" => $"gets no reply to its {happened.Type} from {NameOf(happened.Peer!)}",
            "save" => $"saves {Content(happened)}",
            "call" => $"calls {Content(happened)}",
            "read" or "write" or "rename" => $"{happened.Kind}s {happened.Text}",
            "invoke" => $"is called: {happened.Text}",
            "return" => $"returns {Result(happened.Text)}",
            _ => Named(happened.Text),
        },
        most: 1000);

    private static string IdOf(string node) => node.Split('/')[^1];

    private static string GroupOf(string node) => node.Split('/')[0];

    // The events of operations end in different ways.
    private static string Result(string text) => text.EndsWith("the call returns", StringComparison.Ordinal)
        ? "from the call"
        : text.Split(", and is told ", 2)[^1];

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"| = |\b(?<type>[A-Z][\w<>]*) \{ | ?\}|\{
        """, RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Punctuation();

    // Some suites write 'server' before the address.
    [GeneratedRegex(@"(?:\bserver )?(?<node>[a-z][\w-]*/\d+)", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Address();

    [GeneratedRegex(
        @"(?<group>[a-z][\w-]*)/(?<id>\d+)|\b(?<group>server|client|worker) (?<id>\d+)",
        RegexOptions.None,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Mention();
}
