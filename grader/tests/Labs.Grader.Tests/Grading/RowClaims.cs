using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Reads the claims of a timeline's rows as a student does, from their words, and checks them against the run's events.</summary>
internal sealed class RowClaims(Diagnosis diagnosis)
{
    private const string Node = @"(?:(?:server|client|worker)s? |[\w-]+/)\d+";
    private const string List = $@"{Node}(?:(?:, | and )(?:{Node}|\d+))*";
    private const string Nodes = $"(?<nodes>{List})";
    private const string Until = @"times in all, until (?<last>\S+ s)";

    private static readonly (string Name, string Words, Func<RowClaims, Evidence, Match, bool> Holds)[] Claims =
    [
        ("same", "sends the same ", (run, row, _) => run.WasSentBefore(row.Event)),
        ("calls", $@"sends .* to {Nodes}, (?<count>[\d,]+) {Until}", (run, row, words) => run.Calls(row, words)),
        ("reply", @"sends .*; gets (?<type>\w+)", (run, row, words) => run.GetsReply(row.Event, words.Groups["type"].Value)),
        ("loss", "; no reply.*: the (?:target |request is )?(?<why>is down|lost|link is cut)", (run, row, words) => run.Loses(row, words)),
        ("reach", $"^can't reach {Nodes}", (run, row, words) => run.NodesIn(words).TrueForAll(node => run.IsOutOfReach(node, row.Node))),
        ("again", $@"from {Node} again\b", (run, row, _) => run.HasArrivedBefore(row.Event)),
        ("arrival", $@"(?:^|, )gets [A-Z].* from {Nodes}", (run, row, words) => run.Arrives(row, words)),
        ("late", @"late: it was sent (?<age>[^ ]+ m?s) earlier", (run, row, words) => run.HasAge(row.Event, words.Groups["age"].Value)),
        ("restart", "^restarts", (run, row, _) => run.Restarts(row)),
        ("pause", @"^is paused, until (?<last>\S+ s)", (run, row, words) => run.Resumes(row, words.Groups["last"].Value)),
        ("cut", $"^is cut off from {Nodes}(?:,|$)", (run, row, words) => run.IsCutOff(row, run.NodesIn(words))),
        ("wait", "^continues after a wait", (run, row, _) => run.HasNoInput(row)),
        ("step-down", "^steps down|stops leading", (run, row, _) => run.StepsDown(row)),
        ("standing", @"^as \w+ in \w+ \d+, gets", (run, row, _) => run.HasShownLead(row.Node, row.Event.Id - 1)),
        ("election", $"begins an election while {Nodes} leads", (run, row, words) => run.Leads(run.NodesIn(words)[0], row.Event.Id)),
        ("series", $@"^as leader, sends .* to {Nodes}, (?<count>[\d,]+) {Until}", (run, row, words) => run.SendsExactly(row, words)),
        ("last request", $"^gets its last request from {Nodes}", (run, row, words) => run.Arrives(row, words)),
        ("together", $"^(?:restarts|crashes).*; so (?:do|does) {Nodes}", (run, row, words) => run.HappensAlsoAt(row, words)),
        ("never", $"never sen(?:t|ds) a request to {Nodes}", (run, row, words) => run.NeverSends(row, words)),
        ("left out", $"sends (?<type>\\w+).*, but never to {Nodes}", (run, row, words) => run.NeverSends(row, words)),
        ("unreached", $"no \\w+ with (?<value>.+) (?:has reached|was ever sent to) {Nodes}", (run, _, words) => run.Lacks(words)),
        ("down", $"{Nodes} (?:is|are) down", (run, _, words) => run.NodesIn(words).TrueForAll(node => run.AtEnd(node).IsDown)),
        ("parted", $"{Nodes} (?:is|are) cut off from (?<others>{List})(?:;|$)", (run, _, words) => !run.Passes(words)),
        ("one way", $"{Nodes} (?:is|are) cut off from (?<others>{List}) in at least one", (run, _, words) => run.Passes(words)),
        ("answer", @", and answers (?<type>\w+)", (run, row, words) => run.Answers(row.Event, words.Groups["type"].Value)),
        ("content", @"answers .* with (?<type>[A-Z]\w*)\(", (run, row, words) => run.Answers(row.Event, words.Groups["type"].Value)),
        ("caught", "^throws ", (run, row, _) => row.Event.Event == EventKind.Throw && row.Event.Id < run.End.Id),
    ];

    private readonly RunIndex _index = diagnosis.Scene.Index;

    private TraceEvent End => diagnosis.Scene.FailureEvent;

    private bool HasGaps => _index.Events.Any(happened => happened.Variant == EventVariant.Gap);

    /// <summary>Lists each claim of each row, with its kind.</summary>
    public IEnumerable<(string Name, string Row, bool Holds)> All() =>
        from row in diagnosis.Evidence
        let exceptions = row.Details.Where(line => line.StartsWith("but ", StringComparison.Ordinal))
        let text = string.Join(", ", exceptions.Prepend(row.Text + row.TextSuffix))
        from claim in Claims
        let words = Regex.Match(text, claim.Words, RegexOptions.ExplicitCapture, TimeSpan.FromMinutes(1))
        where words.Success
        select (claim.Name, text, claim.Holds(this, row, words));

    private bool WasSentBefore(TraceEvent send) => SendsOf(send.Node).Any(other => other.Content == send.Content && other.Id < send.Id);

    // Other operations of the node may send such requests, too.
    private bool Calls(Evidence row, Match words) => CountSends(row, words) >= CountIn(words);

    private int CountSends(Evidence row, Match words)
    {
        var sends = SendsOf(row.Node).Where(send => send.Type == row.Event.Type && send.Id >= row.Event.Id).ToList();
        int last = sends.FindLastIndex(send => PhraseFormatter.FormatTime(send) == words.Groups["last"].Value);
        return sends.Take(last + 1).Count(send => NodesIn(words).Contains(send.Peer!));
    }

    private bool GetsReply(TraceEvent send, string type) =>
        _index.CallOf(send)?.ReplyArrival?.Value?.StartsWith(type, StringComparison.Ordinal) == true;

    private bool Loses(Evidence row, Match words) => _index.CallOf(row.Event) is { Receive: null, Events: var events }
        && events.Any(loss => loss.Event == EventKind.Lost && loss.Value!.EndsWith(words.Groups["why"].Value, StringComparison.Ordinal));

    private bool HasArrivedBefore(TraceEvent arrival) => _index.Events
        .Where(other => other.Event == EventKind.Receive && other.Node == arrival.Node && other.Id < arrival.Id)
        .Any(other => _index.CallOf(other)?.Send.Content == _index.CallOf(arrival)!.Send.Content);

    private bool Arrives(Evidence row, Match words) => row.Event is { Event: EventKind.Receive or EventKind.Answer } arrival
        && arrival.At == row.At && arrival.Node == row.Node && arrival.Peer == NodesIn(words)[0];

    private bool HasAge(TraceEvent arrival, string age) =>
        PhraseFormatter.FormatDuration(arrival.At - _index.CallOf(arrival)!.Send.At) == age;

    private bool Restarts(Evidence row)
    {
        var starts = _index.Events.Where(happened => happened.Event == EventKind.Start && happened.Node == row.Node);
        return HasGaps || starts.Skip(1).Any(start => start.At == row.At);
    }

    private bool Resumes(Evidence row, string time) =>
        PhraseFormatter.FormatTime(
            _index.Events.First(one => one.Id > row.Event.Id && one.Node == row.Node && one.Event == EventKind.Resume)) == time;

    private bool IsCutOff(Evidence row, List<string> others) =>
        others.TrueForAll(_index.ConditionAt(row.Node, row.Event.Id)!.CutOffFrom.Contains);

    private bool HasNoInput(Evidence row) =>
        !HasGaps
            && !_index.Events.Any(happened => happened.Node == row.Node && happened.At == row.At && happened.HasRole(EventRoles.Input));

    private bool StepsDown(Evidence row) => HasShownLead(row.Node, row.Event.Id - 1) && !Leads(row.Node, row.Event.Id);

    // A role from before an empty disk is only the last one that the suite has seen.
    private bool HasShownLead(string node, int number)
    {
        var own = _index.Events.Where(happened => happened.Node == node && happened.Id <= number);
        var sinceEmptyDisk = own.Reverse().TakeWhile(happened => happened.Variant != EventVariant.WithEmptyDisk);
        return Leads(node, number) && sinceEmptyDisk.Any(happened => happened.State?.Any(value => value.Role != StateRole.Cut) == true);
    }

    private bool Leads(string node, int number) => _index.ConditionAt(node, number)?.Role == StateRole.Leads;

    private bool SendsExactly(Evidence row, Match words) => CountSends(row, words) == CountIn(words);

    private static int CountIn(Match words) =>
        int.Parse(words.Groups["count"].Value, NumberStyles.AllowThousands, CultureInfo.InvariantCulture);

    private bool HappensAlsoAt(Evidence row, Match words)
    {
        var kind = row.Text.StartsWith("crashes", StringComparison.Ordinal) ? EventKind.Crash : EventKind.Start;
        return NodesIn(words).TrueForAll(node => _index.Events.Any(other => (other.Node, other.At, other.Event) == (node, row.At, kind)));
    }

    // A request that is left out is one of the row's type, from the row's time on. Any other claim is about the node's incarnation.
    private bool NeverSends(Evidence row, Match words)
    {
        var sends = SendsOf(row.Node).Where(send => NodesIn(words).Contains(send.Peer!));
        if (words.Groups["type"].Success)
            return !sends.Any(send => send.Type == words.Groups["type"].Value && send.Id >= row.Event.Id);
        bool admitsGaps = row.Text.EndsWith("in the events that were kept", StringComparison.Ordinal);
        int start = _index.ConditionAt(row.Node, row.Event.Id)?.Start?.Id ?? 0;
        return admitsGaps == HasGaps && !sends.Any(send => send.Id > start && send.Id < row.Event.Id);
    }

    private bool Lacks(Match words)
    {
        var arrivals = _index.Events.Where(happened => happened.Event == EventKind.Receive && happened.Node == NodesIn(words)[0]);
        string value = $@"(?<!\w){Regex.Escape(words.Groups["value"].Value)}(?!\w)";
        return !HasGaps && !arrivals.Any(arrival => RecordText.IsShortened(arrival.Value!)
            || Regex.IsMatch(arrival.Value!, value, RegexOptions.None, TimeSpan.FromMinutes(1)));
    }

    private bool IsOutOfReach(string node, string from) =>
        AtEnd(node).IsDown || AtEnd(node).IsPaused || AtEnd(node).CutOffFrom.Contains(from) || AtEnd(from).IsDown || AtEnd(from).IsPaused;

    // Whether a request gets from one side of the last cut to the other.
    private bool Passes(Match words)
    {
        var others = NodesIn(words, "others");
        return NodesIn(words).Exists(node =>
        {
            var cut = _index.Events.Last(happened => happened.Node == node && happened.CutOff is not null);
            var arrivals = _index.Events.Where(happened => happened.Event == EventKind.Receive && happened.Cause > cut.Id);
            var partners = arrivals.Where(arrival => arrival.Node == node).Select(arrival => arrival.Peer)
                .Concat(arrivals.Where(arrival => arrival.Peer == node).Select(arrival => arrival.Node));
            return partners.Intersect(others).Any();
        });
    }

    private bool Answers(TraceEvent arrival, string type) =>
        _index.CallOf(arrival)?.Reply?.Value?.StartsWith(type, StringComparison.Ordinal) == true;

    private NodeCondition AtEnd(string node) => _index.ConditionsOf(node)[^1];

    private IEnumerable<TraceEvent> SendsOf(string node) => _index.Calls.Select(call => call.Send).Where(send => send.Node == node);

    // Reads 'server 0', 'servers 0, 1 and 2', or 'view/0 and server/1'.
    private List<string> NodesIn(Match words, string group = "nodes")
    {
        string[] parts = words.Groups[group].Value.Split([", ", " and "], StringSplitOptions.None);
        string noun = parts[0].Split(' ')[0];
        bool isPlural = parts.Length > 1 && parts[1].All(char.IsAsciiDigit);
        var names = parts.Select(part => isPlural ? $"{noun[..^1]} {part.Split(' ')[^1]}" : part);
        return [.. names.Select(name => _index.Nodes.Single(node => diagnosis.Scene.Formatter.NameNode(node) == name))];
    }
}
