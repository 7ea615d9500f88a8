using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Testing.TracedEvents;

namespace Labs.Grader.Questions;

/// <summary>Puts the events and nodes of one run into words, for the tables and texts of quiz questions and for hints.</summary>
/// <remarks>
/// <para>The trace identifies a node by its <i>address</i>, a group and a number such as <c>raft/1</c>. Students see a <i>name</i> instead.
/// If there is only one group of servers, that name is <c>server 1</c>, as in the suite's messages.</para>
/// <para>Events and failures contain text from the student's code. <c>PlainText.Line</c> makes such text safe to print: it escapes line
/// breaks, and cuts out the middle of a text that has more than <c>most</c> characters.</para>
/// </remarks>
internal sealed partial class RunDescriber
{
    private readonly IReadOnlyList<string> _nodes;
    private readonly bool _hasOneGroup;

    public RunDescriber(QuizRun run)
    {
        _nodes = run.Index.Nodes;
        _hasOneGroup = _nodes.Select(GroupOf).Distinct().Count(group => group != "client") == 1;
    }

    /// <summary>Formats a virtual time in milliseconds.</summary>
    public static string FormatTime(TimeSpan time) =>
        (time.Ticks / (decimal)TimeSpan.TicksPerMillisecond).ToString("0.0", CultureInfo.InvariantCulture);

    /// <summary>Returns a message or a saved state in its short form, such as <c>Vote(Term=3)</c>.</summary>
    public static string PayloadText(TraceEvent happened) => RecordText.Compact(happened.Value ?? "");

    /// <summary>Returns a failure's reason as one line of limited length, without its links to the lab's pages.</summary>
    public static string FailureText(Failure failure) => PlainText.Line(failure.Violation.WithoutLinks(), most: 330);

    /// <summary>Whether the first node that a text mentions is the given node; null if the text mentions no node.</summary>
    /// <remarks>The words <c>server 2</c> match node 2 of any group except the clients.</remarks>
    public static bool? IsAbout(string text, string node) => Mention().Match(text) is { Success: true } first
        ? first.Groups["id"].Value == IdOf(node)
            && (first.Groups["group"].Value == GroupOf(node) || (first.Groups["group"].Value == "server" && GroupOf(node) != "client"))
        : null;

    /// <summary>Lists the addresses in a text.</summary>
    public static IEnumerable<string> NodesIn(string text) => Address().Matches(text).Select(address => address.Groups["node"].Value);

    /// <summary>Lists all nodes of the run by group, as in <c>server 0 to server 2, client 0</c>.</summary>
    public string DescribeNodes() => string.Join(
        ", ", _nodes.GroupBy(GroupOf).Select(group => NameOf(group.First()) + (group.Count() > 1 ? $" to {NameOf(group.Last())}" : "")));

    /// <summary>Replaces the addresses in a text by names.</summary>
    public string ReplaceAddresses(string text) => Address().Replace(
        text, address => _nodes.Contains(address.Groups["node"].Value) ? NameOf(address.Groups["node"].Value) : address.Value);

    /// <summary>Returns the name for an address, such as <c>server 1</c> or <c>client 0</c>.</summary>
    /// <remarks>If there are several groups of servers, <c>raft/1</c> becomes <c>raft 1</c>. But an address whose group contains a digit,
    /// such as <c>group2/1</c>, stays as it is.</remarks>
    public string NameOf(string node) => _hasOneGroup && GroupOf(node) != "client" ? $"server {IdOf(node)}"
        : GroupOf(node).Any(char.IsDigit) ? node : node.Replace('/', ' ');

    /// <summary>Names a node, and adds the size of its group if it is one of several servers, as in <c>server 1 (of 3)</c>.</summary>
    public string NameWithGroupSize(string node) =>
        _nodes.Count(other => GroupOf(other) == GroupOf(node)) is > 1 and var size && GroupOf(node) != "client"
        ? $"{NameOf(node)} (of {size})"
        : NameOf(node);

    /// <summary>Describes an event as a phrase whose subject is the node, such as <c>sends Vote(Term=3) to server 1</c>. The test's own
    /// actions begin with <c>the test:</c> instead.</summary>
#pragma warning disable CS8524 // Without a default, the compiler reports a new kind of event.
    public string DescribeEvent(TraceEvent happened) => PlainText.Line(
        happened.Event switch
        {
            EventKind.Start when happened.Variant == EventVariant.None => "starts",
            EventKind.Start => $"restarts with {(happened.Variant == EventVariant.WithSavedState ? "its saved state" : "an empty disk")}",
            EventKind.Crash => $"crashes {ReplaceAddresses(happened.Text)}".TrimEnd(),
            EventKind.Pause => "is paused at its next await",
            EventKind.Resume => "resumes",
            EventKind.Send => $"sends {PayloadText(happened)} to {NameOf(happened.Peer!)}",
            EventKind.Receive => $"receives {PayloadText(happened)} from {NameOf(happened.Peer!)}",
            EventKind.Reply => $"replies {PayloadText(happened)} to {NameOf(happened.Peer!)}",
            EventKind.Answer => $"gets the reply {PayloadText(happened)} from {NameOf(happened.Peer!)}",
            EventKind.Timeout => $"gets no reply to its {happened.Type} from {NameOf(happened.Peer!)}",
            EventKind.Save => $"saves {PayloadText(happened)}{(happened.Variant == EventVariant.WithSnapshot ? " and a snapshot" : "")}",
            // Call is a call of one of the suite's objects, such as a state machine. The text of a Declared call begins with its verb.
            EventKind.Call when happened.Variant == EventVariant.Declared => happened.Text,
            EventKind.Call => $"calls {PayloadText(happened)}",
            // These act on a shared file. Kind is the kind as a word, so this gives "reads", "writes" or "renames".
            EventKind.Read or EventKind.Write or EventKind.Rename => $"{happened.Kind}s {happened.Text}",
            // Invoke and Return begin and end a client's operation. Told is the result as text, and is empty if there is none.
            EventKind.Invoke => $"is called: {happened.Text}",
            EventKind.Return when happened.Operation is { Told: var told } => $"returns {(told.Length > 0 ? told : "from the call")}",
            EventKind.Return => $"returns: {happened.Text}",
            // Deviates marks a step of the test, a fault or a delay. Story is a sentence that the suite adds to the account of the run.
            EventKind.Deviates when PlanStep.Of(happened.Value ?? "") is { } step => $"the test: {ReplaceAddresses(step.Action)}",
            EventKind.Story or EventKind.Deviates => $"the test: {happened.Text}",
            // These kinds of events never appear in a question's table.
            EventKind.Late or EventKind.Lost or EventKind.Log or EventKind.Throw or EventKind.State or EventKind.Cut or EventKind.Join
                or EventKind.Partition or EventKind.Heal or EventKind.Latency or EventKind.Drift or EventKind.Clock or EventKind.Order
                or EventKind.Conflict or EventKind.Called or EventKind.Returned or EventKind.Note or EventKind.Expects or EventKind.Waits
                or EventKind.Pending or EventKind.Explanation or EventKind.Failure or EventKind.Enter or EventKind.Exit
                or EventKind.Other => ReplaceAddresses(happened.Text),
        },
        most: 1000);
#pragma warning restore CS8524

    private static string IdOf(string node) => node.Split('/')[^1];

    // Matches an address such as "raft/1". Some suites write "server raft/1", so the match includes that word. Otherwise, ReplaceAddresses
    // would produce "server server 1".
    [GeneratedRegex(@"(?:\bserver )?(?<node>[a-z][\w-]*/\d+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();

    // Matches a node's address, such as "raft/1", or its name, such as "server 1".
    [GeneratedRegex(
        @"(?<group>[a-z][\w-]*)/(?<id>\d+)|\b(?<group>server|client|worker) (?<id>\d+)",
        RegexOptions.None,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Mention();
}
