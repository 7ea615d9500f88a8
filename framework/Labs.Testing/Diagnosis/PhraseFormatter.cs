using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Formats the nodes, times, counts and messages in a failure report, so that all of its rows use the same notation.</summary>
/// <remarks>
/// <para>For example, the trace has the address <c>raft/0</c> and the message <c>Vote { Term = 3 }</c>, and the student reads
/// <c>server 0</c> and <c>Vote(Term=3)</c>. If a run has several groups of servers, "server 0" would be ambiguous, so their addresses
/// stay.</para>
/// <para>The trace of a long run has <i>gaps</i> where events were dropped. A count is then only a lower bound, and "never" can't be
/// proved. Rows must stay true, so build such claims with <see cref="FormatCount"/>, <see cref="InAllSuffix"/> and
/// <see cref="GapCaveat"/>.</para>
/// <para>Some tests compare whole reports with stored copies, so new wording means updating those. See "Reword a row" in
/// <c>framework/HOW-TO.md</c>.</para>
/// </remarks>
internal sealed class PhraseFormatter(RunIndex index)
{
    // The only group of servers, whose addresses can be written as "server 0"; null if that would be ambiguous.
    private readonly string? _onlyGroup = NodeNames.FindOnlyServerGroup(index.Nodes);

    public bool TraceHasGaps { get; } = index.Events.Any(happened => happened.Variant == EventVariant.Gap);

    /// <summary>Whether the report also shows exact numbers of messages, as it does when a run has sent too many.</summary>
    public bool HasTotals { get; init; }

    /// <summary>The qualifier to append to a claim that something never happens; empty if the trace has no gaps.</summary>
    public string GapCaveat => TraceHasGaps ? " in the events that were kept" : "";

    /// <summary>The words to append to a count that is a total; empty if the trace has gaps.</summary>
    public string InAllSuffix => TraceHasGaps ? "" : " in all";

    /// <summary>Orders the addresses of a group numerically, so that <c>raft/2</c> comes before <c>raft/10</c>.</summary>
    public static IComparer<string> AddressOrder { get; } = Comparer<string>.Create((one, other) =>
        one.Length == other.Length ? string.CompareOrdinal(one, other) : one.Length - other.Length);

    /// <summary>Formats a time, to the millisecond.</summary>
    public static string FormatTime(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.000} s");

    public static string FormatTime(TraceEvent happened) => FormatTime(happened.At);

    /// <summary>Formats a duration, to the millisecond.</summary>
    public static string FormatDuration(TimeSpan time)
    {
        long milliseconds = (long)Math.Round(time.TotalMilliseconds);
        return milliseconds == 0 ? "under 1 ms" : TraceText.Seconds(TimeSpan.FromMilliseconds(milliseconds));
    }

    /// <summary>Returns a short form of the event's message or value, or else of its type.</summary>
    public static string FormatMessage(TraceEvent happened) => ShortText.Of(happened.Value ?? happened.Type ?? "");

    /// <summary>Says what a method returns and how soon, such as <c>returns null after 500 ms</c>.</summary>
    /// <param name="exit">The event of the return, whose <c>Wait.Lasted</c> is the duration of the whole call.</param>
    public string DescribeReturn(TraceEvent exit)
    {
        string value = exit.Value is null ? "" : $" {FormatMessage(exit)}";
        var time = exit.Wait?.Lasted ?? TimeSpan.Zero;
        if (time == TimeSpan.Zero)
            return $"returns{value} at once";
        if (time < TimeSpan.FromMilliseconds(1))
            return $"returns{value}";
        return $"returns{value} after {FormatDuration(time)}{DescribePause(exit.Node, exit.At - time, time)}";
    }

    /// <summary>Says how long a node was paused within a period, which would otherwise look like its own timeout or delay.</summary>
    /// <returns>A remark such as <c> (client 0 is paused for 3 s of that time)</c>; empty if there was no pause.</returns>
    public string DescribePause(string node, TimeSpan begin, TimeSpan length)
    {
        var paused = index.PausedTime(node, begin, length);
        return paused < TimeSpan.FromMilliseconds(1) ? "" : $" ({NameNode(node)} is paused for {FormatDuration(paused)} of that time)";
    }

    /// <summary>Describes a wait, such as <c>waits 2 s for a task</c>. A wait without a duration had not ended when the run did.</summary>
    public string DescribeWait(TraceEvent wait) => wait.Wait?.Lasted is { } time
        ? $"waits {FormatDuration(time)} for {NameWaitTarget(wait)}{DescribePause(wait.Node, wait.At, time)}"
        : $"waits from now on for {NameWaitTarget(wait)}";

    /// <summary>Rewrites a text of the suite in the report's notation: <c>raft/0</c> becomes <c>server 0</c>, and <c>Vote { Term = 3 }</c>
    /// becomes <c>Vote(Term=3)</c>.</summary>
    public string Reword(string text) => Reword(text, _onlyGroup);

    /// <inheritdoc cref="Reword(string)"/>
    public static string Reword(string text, string? onlyGroup) => NodeNames.ReplaceAddresses(CompactRecords(text), onlyGroup);

    /// <summary>Rewrites a failed check's finding in the report's notation, but leaves an exception's message as it was thrown.</summary>
    public Violation Reword(Violation found) => Reword(found, _onlyGroup);

    /// <inheritdoc cref="Reword(Violation)"/>
    public static Violation Reword(Violation found, string? onlyGroup)
    {
        // Text ends with the exception's message (Thrown), if there is one, so reword only the prefix before that message. A very long Text
        // has been shortened, and may be shorter than Thrown. The prefix is then empty.
        int prefixLength = Math.Max(0, found.Text.Length - (found.Thrown?.Length ?? 0));
        return found with
        {
            Text = Reword(found.Text[..prefixLength], onlyGroup) + found.Text[prefixLength..],
            Cause = found.Cause is { } cause ? Reword(cause, onlyGroup) : null,
        };
    }

    /// <summary>Rewrites only the records in a text, and leaves the addresses of nodes alone.</summary>
    public static string CompactRecords(string text) => text.Contains(" { ", StringComparison.Ordinal) ? RecordText.Compact(text) : text;

    /// <summary>Names the thing that a wait is for.</summary>
    public string NameWaitTarget(TraceEvent wait) => NodeNames.ReplaceAddresses(wait.Wait?.What ?? "a task", _onlyGroup);

    /// <summary>Names a node, such as <c>server 0</c>.</summary>
    /// <remarks>In a trace, <c>tester</c> is the address of the scenario's own code.</remarks>
    public string NameNode(string node) => node == "tester" ? "the scenario" : NodeNames.ReplaceAddresses(node, _onlyGroup);

    /// <summary>Names the other nodes of a group that do the same thing at the same instant, such as crashing.</summary>
    /// <remarks>Only the events' kind and variant are compared, so don't use this for events whose content matters, such as
    /// messages.</remarks>
    /// <returns>A clause such as <c>; so do servers 1 and 2</c>; empty if there are no such nodes.</returns>
    public string SoDoOthersClause(TraceEvent happened)
    {
        var alike = index.Events.Where(other => (other.At, other.Event, other.Variant) == (happened.At, happened.Event, happened.Variant));
        var inGroup = alike.Select(other => other.Node).Where(node => TracedEvents.AreInSameGroup(node, happened.Node));
        List<string> others = [.. inGroup.Except([happened.Node])];
        string verb = others.Count == 1 ? "does" : "do";
        return others.Count == 0 ? "" : $"; so {verb} {NameNodes(others)}";
    }

    /// <summary>Names several nodes, such as <c>servers 0 and 2</c>.</summary>
    public string NameNodes(IEnumerable<string> nodes) => NameNodesInOrder(nodes.Order(AddressOrder));

    /// <summary>Names several nodes in the given order. A noun that all names share, such as "server", is written once.</summary>
    public string NameNodesInOrder(IEnumerable<string> nodes)
    {
        string[] names = [.. nodes.Distinct().Select(NameNode)];
        string[][] words = [.. names.Select(name => name.Split(' '))];
        return names.Length > 1 && words.All(name => name.Length == 2 && name[0] == words[0][0])
            ? $"{words[0][0]}s {TraceText.List([.. words.Select(name => name[1])])}"
            : TraceText.List(names);
    }

    /// <summary>Names an operation from the point of view of its node.</summary>
    /// <returns>For a get, put or append, a text such as <c>its put of "k"</c>. For another operation of a client, its method and any key,
    /// such as <c>Acquire on "k"</c>. For other work, just the method. A generic phrase stands in for an unknown method.</returns>
    public string NameOperation(TracedOperation operation)
    {
        var begin = operation.Begin;
        // A client's operation begins with an Invoke event, which has its key in Type. Excerpt quotes and shortens the key.
        string key = TraceText.Excerpt(begin.Type ?? "", 0);
        // Only a store's get, put and append have a Kind. Other work is named after the first of the student's methods that it entered.
        if (begin.Operation?.Kind is { } kind)
            return kind == nameof(OperationKind.Append) ? $"its append to {key}" : $"its {kind.ToLowerInvariant()} of {key}";
        string? method = index.ActivityEventsOf(operation.Activity, begin.Node).FirstOrDefault(one => one.Event == EventKind.Enter)?.Type;
        if (begin.Event != EventKind.Invoke)
            return method ?? "a call of the scenario";
        return $"{method ?? "its operation"}{(begin.Type is [_, ..] ? $" on {key}" : "")}";
    }

    /// <summary>Says how often something happened, such as <c>twice</c>, or <c>at least 5 times</c> if the trace has gaps.</summary>
    /// <remarks>Beside an exact total (<see cref="HasTotals"/>), a much smaller lower bound would confuse, so it becomes
    /// <c>again and again</c>.</remarks>
    public string FormatCount(int count) => TraceHasGaps && HasTotals && count > 2 ? "again and again" : Count(count);

    private string Count(int count) => (TraceHasGaps ? "at least " : "") + count switch
    {
        1 => "once",
        2 => "twice",
        _ => FormattableString.Invariant($"{count:N0} times"),
    };
}
