using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Writes the sentences with which a failure report describes an operation's remote calls and file accesses.</summary>
/// <remarks>
/// <para>Each call or file access is an <i>action</i>. <see cref="ActionFolder"/> has already merged repeated actions, such as the retries
/// of one request, into a <i>fold</i>, and each fold gets one row. <see cref="LinesOf"/> joins the row's clauses in this order:</para>
/// <code>
/// sends Get(Key="k") to server 0                  DescribeAndRememberRequest, Targets
/// , 5 times in all, until 1.200 s                 the count, UntilClause
/// ; gets GetReply(Value="a")                      DescribeOutcome
/// ; a copy arrives at 1.300 s                     LateArrivalClause
/// ; pauses 200 ms                                 PausesClause
/// </code>
/// <para>An optional clause brings its own leading punctuation, or else is an empty string.</para>
/// <para>Each list of actions that a helper gets is non-empty and in chronological order. Its actions are either all calls or all file
/// accesses, so the first can speak for the others. Only <see cref="SummaryRow"/> and <see cref="UntilClause"/> can get a mixture. A file
/// access has no <c>Call</c>, so a helper that writes <c>Call!</c> is for calls only.</para>
/// <para>The class is stateful: a request that the previous row has spelled out is shortened to <c>the same Get</c>. So use one instance
/// per list of actions, and ask for the rows in chronological order. <c>CallTreeTests</c> checks the exact wording.</para>
/// </remarks>
/// <param name="words">Formats names and counts. If a long trace has dropped events, it gives a count as a lower bound, and omits "in
/// all".</param>
internal sealed class ActionRowBuilder(PhraseFormatter words, ActionFolder actionFolder)
{
    // Calls with different outcomes get a line per outcome, up to this many. Each position of a cycle gets half as many.
    private const int OutcomesMax = 6;

    // More files than this are counted instead of named.
    private const int FilesMax = 3;

    // Durations are printed to the millisecond.
    private static readonly TimeSpan NoticeablePause = TimeSpan.FromMilliseconds(1);

    // A row gives an answered call's duration only if the call took at least this long.
    private static readonly TimeSpan SlowReply = TimeSpan.FromMilliseconds(100);

    // The request that was last spelled out. Null if there is none to refer back to, as after a line with differing requests.
    private TraceEvent? _lastRequest;

    /// <summary>Returns the row of a fold, with the time of its first action and the source line of its last.</summary>
    /// <remarks>If the fold is a repeating cycle, such as "get, put, get, put", each position in the cycle is described below a
    /// heading.</remarks>
    public Evidence RowOf(ActionFold fold)
    {
        var last = fold.Actions[^1];
        List<string> texts = fold.ActionsByPosition is [var only]
            ? LinesOf(only, UntilClause(only), OutcomesMax)
            : [$"repeats this round until {FormatTime(last.Event)}:",
                .. fold.ActionsByPosition.SelectMany(atPosition => LinesOf(atPosition, until: "", OutcomesMax / 2))];
        return new Evidence(texts[0], fold.Actions[0].Event)
        {
            Details = texts[1..],
            Source = last.Source,
            // Two more lines of the call stack: the direct caller, and the call in the student's outermost class.
            Caller = last.Event.Caller,
            OuterCaller = last.Event.Outer,
        };
    }

    /// <summary>Makes the next row spell out its request, even if the previous row had the same request.</summary>
    public void ForgetLastRequest() => _lastRequest = null;

    /// <summary>Returns a row that only counts some actions, such as <c>sends Get twice in all; no reply to 2 of them</c>.</summary>
    public Evidence SummaryRow(List<OperationAction> actions)
    {
        // An event's Kind is a verb, such as "send" or "read". If the test suite sent the request on the student's behalf, the student's
        // code only made a "call".
        var kinds = actions.GroupBy(action => action.IsSentBySuite ? "call" : action.Event.Kind)
            .Select(alike => $"{alike.Key}s {CountsByType([.. alike])}");
        int unanswered = actions.Count(action => action is { Call.ReplyArrival: null });
        string remark = unanswered == 0 ? "" : $"; no reply to {unanswered} of them";
        return new Evidence($"{TraceText.List([.. kinds])}{words.InAllSuffix}{UntilClause(actions)}{remark}", actions[0].Event);
    }

    private static string UntilClause(List<OperationAction> actions) =>
        FormatTime(actions[^1].Event) == FormatTime(actions[0].Event) ? "" : $", until {FormatTime(actions[^1].Event)}";

    // The plural noun for what a file action accesses, as in "4 missing files".
    private static string FileNounOf(OperationAction action) => (action.Event.Event, action.Event.Variant) switch
    {
        (EventKind.Read, EventVariant.Listing) => "lists of names",
        (EventKind.Read, EventVariant.Incomplete) => "missing files",
        (EventKind.Write, EventVariant.Incomplete) => "parts of files",
        _ => "files",
    };

    // For example: "reads a.txt and b.txt", or "writes 8 files: out-0, ..., out-7". An event's Text is the file's name.
    private string DescribeFileActions(List<OperationAction> actions)
    {
        List<string> names = [.. actions.Select(action => action.Event.Text).Distinct()];
        string files = names.Count > FilesMax
            ? $"{names.Count} {FileNounOf(actions[0])}: {names[0]}, ..., {names[^1]}"
            : TraceText.List(names);
        string countClause = names.Count == actions.Count ? "" : $", {words.FormatCount(actions.Count)}{words.InAllSuffix}";
        // A file is partial if it is read or renamed while its writer has stored only the first part of the text.
        string part = actions[0].UsesPartialFile ? ", with only a part of the text" : "";
        return $"{actions[0].Event.Kind}s {files}{countClause}{part}";
    }

    // For example: "; pauses 200 ms", the caller's idle time between its calls. The test can also suspend a whole node, which would look
    // like a delay in the student's code. DescribePause adds a remark if the node was suspended in the longest idle time, which began at
    // IdleFrom.
    private string PausesClause(List<OperationAction> actions)
    {
        List<TimeSpan> pauses = [.. actions.Select(action => action.Pause).OfType<TimeSpan>()];
        if (!pauses.Exists(pause => pause >= NoticeablePause))
            return "";
        var longest = actions.MaxBy(action => action.Pause)!;
        return $"; pauses {Durations(pauses)}{words.DescribePause(longest.Event.Node, longest.IdleFrom, pauses.Max())}";
    }

    // For example: "100 ms", "about 100 ms" or "up to 100 ms"
    private static string Durations(List<TimeSpan> times)
    {
        var (least, most) = (times.Min(), times.Max());
        if (FormatDuration(least) == FormatDuration(most))
            return FormatDuration(most);
        bool isWithinATenth = 10 * least > 9 * most;
        return isWithinATenth ? $"about {FormatDuration(most)}" : $"up to {FormatDuration(most)}";
    }

    // For example: "; a copy arrives at 1.200 s". A request that arrives twice, or after its call has ended, may be executed when the
    // caller has already moved on. This mentions one such arrival: the last of the latest call that has any.
    private static string LateArrivalClause(List<OperationAction> actions)
    {
        var unusual =
            from action in actions
            from arrival in action.Call!.Events
            where arrival.Event == EventKind.Receive
            // Receive is the request's first arrival.
            let isCopy = arrival != action.Call!.Receive
            // End is the reply's arrival or the timeout. It is null for a call that is still open, which makes the comparison false.
            let isAfterCallsEnd = arrival.Variant == EventVariant.Delayed && arrival.Id > action.Call!.End?.Id
            where isCopy || isAfterCallsEnd
            select (Arrival: arrival, IsCopy: isCopy);
        if (unusual.ToList() is not [.., var last])
            return "";
        if (last.IsCopy)
            return $"; a copy arrives at {FormatTime(last.Arrival)}";
        return $"; {(actions.Count == 1 ? "it" : "one")} arrives only at {FormatTime(last.Arrival)}";
    }

    // For example: " after 100 ms", or " yet (timeout: 100 ms)" if all calls are still open
    private string TimeWaited(List<OperationAction> actions)
    {
        List<TimeSpan> times = [.. actions.Where(action => action.Call!.End is not null).Select(action => action.Call!.Duration)];
        var longest = actions.Select(action => action.Call!).MaxBy(call => call.Duration)!;
        if (times.Count > 0)
            return $" after {Durations(times)}{words.DescribePause(longest.Caller, longest.Send.At, longest.Duration)}";
        return actions[0].Event.Wait?.Timeout is { } timeout ? $" yet (timeout: {FormatDuration(timeout)})" : " yet";
    }

    // Returns one line if all calls have the same outcome, that is, the same fate and similar replies. Otherwise returns a heading and a
    // line for each of the latest outcomes. "until" is a clause for the time of the last call, or empty.
    private List<string> LinesOf(List<OperationAction> actions, string until, int outcomesMax)
    {
        if (actions[0].Call is null)
            return [DescribeFileActions(actions)];
        // One request to each of several servers gets no count, because a count would read as resends.
        bool isOncePerTarget = actions.Count == actions.DistinctBy(action => action.Event.Peer).Count();
        string countClause = isOncePerTarget ? "" : $", {words.FormatCount(actions.Count)}{words.InAllSuffix}{until}";
        string request = DescribeAndRememberRequest(actions);
        string sent = actions[0].IsSentBySuite
            ? $"calls {request} on {Targets(actions)}{countClause}"
            : $"sends {request} to {Targets(actions)}{countClause}";
        var byOutcome = actions.GroupBy(actionFolder.OutcomeKeyOf, (_, alike) => alike.ToList()).ToList();
        if (byOutcome.Count == 1)
        {
            // A call has the fate None if its reply gets a row of its own. Such a call is never folded with calls of another fate, so None
            // can't occur in the case of several outcomes below.
            string fate = actions[0].Fate == CallFate.None ? "" : $"; {DescribeOutcome(actions)}";
            return [$"{sent}{fate}{LateArrivalClause(actions)}{PausesClause(actions)}"];
        }

        var latest = byOutcome.OrderBy(alike => alike[^1].Event.Id).TakeLast(outcomesMax).ToList();
        int leftOut = actions.Count - latest.Sum(alike => alike.Count);
        List<string> lines = [$"{sent}{PausesClause(actions)}:"];
        if (leftOut > 0)
            lines.Add($"- {words.FormatCount(leftOut)} with other results");
        return [.. lines, .. latest.Select(alike => LineOfOutcome(alike, isOncePerTarget))];
    }

    // For example: "- twice to server 1: no reply after 100 ms: the request is lost"
    private string LineOfOutcome(List<OperationAction> actions, bool isOncePerTarget)
    {
        // With several targets, a bare count could be misread as the count per target.
        string inAll = actions.Exists(action => action.Event.Peer != actions[0].Event.Peer) ? words.InAllSuffix : "";
        string countClause = isOncePerTarget ? "" : $"{words.FormatCount(actions.Count)}{inAll} ";
        return $"- {countClause}to {Targets(actions)}: {DescribeOutcome(actions)}{LateArrivalClause(actions)}";
    }

    // For example: "ConfirmTerm twice, AppendEntries twice", or "4 missing files, 4 files"
    private string CountsByType(List<OperationAction> actions)
    {
        if (actions[0].Call is not null)
            return string.Join(", ",
                actions.CountBy(action => action.Event.Type!).Select(type => $"{type.Key} {words.FormatCount(type.Value)}"));
        var kinds = actions.DistinctBy(action => action.Event.Text).GroupBy(FileNounOf);
        return string.Join(", ", kinds.Select(alike => alike.Count() == 1 ? alike.First().Event.Text : $"{alike.Count()} {alike.Key}"));
    }

    // Merges the replies into one text, which marks the members that vary, as in "Ack(Round=<0 to 47>)". Each call must have a Reply, the
    // event that sent it. The fates Answered, ReplyLost, ReplyCut and Late imply that a reply was sent. With UnderWay, check first.
    private static string Replies(List<OperationAction> actions) => MessageSeries.Summarize(actions.Select(action => action.Reply!));

    // Has a side effect: it remembers the request, so that the next line can say "the same Get". Content is a hash of the request.
    private string DescribeAndRememberRequest(List<OperationAction> actions)
    {
        var first = actions[0].Event;
        bool areAllEqual = actions.TrueForAll(action => action.Event.Content == first.Content);
        if (areAllEqual && _lastRequest is not null && _lastRequest.Type == first.Type && _lastRequest.Content == first.Content)
            return $"the same {first.Type}";
        _lastRequest = areAllEqual ? first : null;
        return MessageSeries.Summarize(actions.Select(action => action.Event));
    }

    private string Targets(List<OperationAction> actions) => words.NameNodesInOrder(actions.Select(action => action.Event.Peer!));

    // For example: "gets GetReply(...)", or "no reply after 100 ms: the target is down". The calls must all have the same outcome, and
    // their fate must not be None.
    private string DescribeOutcome(List<OperationAction> actions)
    {
        // If the student called a method of the suite, show what that method returned (Type is its name) instead of the reply.
        if (actions[0].SuiteResult is { } result)
            return $"{result.Type} returns {MessageSeries.Summarize(actions.Select(action => action.SuiteResult!))}".TrimEnd();
        if (actions[0].Fate == CallFate.NotAwaited)
            return "goes on before a reply comes";
        if (actions[0].Fate != CallFate.Answered)
            return $"no reply{TimeWaited(actions)}: {WhyUnanswered(actions)}";
        bool isSlow = actions.Exists(action => action.Call!.Duration >= SlowReply);
        return $"gets {Replies(actions)}{(isSlow ? TimeWaited(actions) : "")}";
    }

    private static string WhyUnanswered(List<OperationAction> actions) => actions[0].Fate switch
    {
        CallFate.RequestLost => "the request is lost",
        CallFate.RequestCut => "the link is cut",
        CallFate.TargetDown => "the target is down",
        CallFate.Crashed => "the target crashes before it answers",
        CallFate.ReplyLost => $"{Replies(actions)} is lost",
        CallFate.ReplyCut => $"{Replies(actions)} is lost, because the link back is cut",
        // Late means that the caller timed out first. The delay is known only if the trace has the reply's eventual arrival, LateReply.
        CallFate.Late when actions.TrueForAll(action => action.Call!.LateReply is not null) =>
            $"{Replies(actions)} arrives after {Durations(actions.ConvertAll(action => action.Call!.LateReply!.At - action.Event.At))}",
        CallFate.Late => $"{Replies(actions)} is too late",
        CallFate.Unanswered => "the handler doesn't answer",
        // CallFate.UnderWay
        _ => actions[^1].Reply is null ? "the request has not arrived" : $"{Replies(actions)} is still on its way",
    };
}
