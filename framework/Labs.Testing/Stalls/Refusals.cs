using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells refusals from other replies within a group of servers. A refusal has other flags than the replies that led to
/// progress, whatever its fields are called.</summary>
internal sealed class Refusals
{
    private readonly RunIndex _index;
    private readonly Dictionary<ulong, string> _flags = [];

    // For each type of request, how often the replies with certain flags have led to progress.
    private readonly Dictionary<string, Dictionary<string, int>> _useful = [];

    public Refusals(RunIndex index)
    {
        _index = index;
        var phases = index.Calls.Select(call => call.Send.Type).Distinct().ToList();
        Count(index.Events.Where(IsProgress), (_, _) => true);
        // The first phase of a protocol achieves nothing visible, but a good reply begins the next one.
        Count(index.Calls.Select(call => call.Send), (call, next) => phases.IndexOf(next.Type) > phases.IndexOf(call.Send.Type));

        void Count(IEnumerable<TraceEvent> results, Func<TracedCall, TraceEvent, bool> counts)
        {
            var useful = results.Select(result => CallBefore(result) is { } call && counts(call, result) ? call : null)
                .OfType<TracedCall>();
            foreach (var type in useful.Distinct().GroupBy(call => call.Send.Type ?? ""))
                _useful.TryAdd(type.Key, type.CountBy(FlagsOf).ToDictionary());
        }
    }

    /// <summary>Returns the Booleans and enums of a call's reply.</summary>
    public string FlagsOf(TracedCall call) => call.Reply is not { } reply ? ""
        : _flags.TryGetValue(reply.Content, out string? known) ? known
        : _flags[reply.Content] = RecordText.Flags(reply.Value ?? "");

    /// <summary>Whether any reply to this type of request has led to progress.</summary>
    public bool IsComparable(TracedCall call) => _useful.ContainsKey(call.Send.Type ?? "");

    /// <summary>Whether a call got a refusal. A refusal can also be the last reply that a caller waits for, but that is rare.</summary>
    public bool IsRefusal(TracedCall call) => call is { Reply: not null, IsWithinGroup: true }
        && _useful.TryGetValue(call.Send.Type ?? "", out var counts) && counts.GetValueOrDefault(FlagsOf(call)) * 2 < counts.Values.Max();

    /// <summary>Whether a reply has other flags than the first one on its link, in a run that shows no progress to compare with.</summary>
    public bool HasTurned(TracedCall call) => !IsComparable(call) && FlagsOf(call) != FlagsOf(_index.Calls.First(first =>
        (first.Caller, first.Target, first.Send.Type) == (call.Caller, call.Target, call.Send.Type) && first.Answer is not null));

    /// <summary>Returns the end of a sentence about a refusal; empty for another reply.</summary>
    public string Contrast(TracedCall call) =>
        IsRefusal(call) && _useful[call.Send.Type ?? ""].MaxBy(flags => flags.Value).Key is [_, ..] good
            ? $"; the replies that led to progress had {good}"
            : "";

    // The suite's own sentences may also tell of setbacks.
    private static bool IsProgress(TraceEvent happened) => (happened.Is(EventRoles.Progress) && happened.IsAtNode())
        || happened.State?.Any(value => value.Role is StateRole.Leads or StateRole.Commit) == true;

    // Returns the call whose reply made the node do something at once.
    private TracedCall? CallBefore(TraceEvent result) =>
        _index.CausesOf(result).Prepend(result).TakeWhile(cause => (cause.Node, cause.At) == (result.Node, result.At))
            .FirstOrDefault(cause => cause.Event == EventKind.Answer) is { } answer && _index.CallOf(answer) is { IsWithinGroup: true } call
            ? call
            : null;
}
