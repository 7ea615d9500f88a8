using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Writes the rows of folded steps. It writes each request only once, so it is used for one operation, in order.</summary>
internal sealed class StepText(Wording words, Folding folding)
{
    private const int FatesMax = 6;
    private const int FilesMax = 3;
    private static readonly TimeSpan Noticeable = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(100);

    // The request that the last row has written in full.
    private TraceEvent? _written;

    /// <summary>Returns the row of a fold. It has the time of the first step, and the line of the last.</summary>
    public Evidence Of(Fold fold)
    {
        var last = fold.Steps[^1];
        List<string> texts = fold.Lines is [var only]
            ? Of(only, Until(only), FatesMax)
            : [$"repeats this round until {When(last.Event)}:", .. fold.Lines.SelectMany(line => Of(line, until: "", FatesMax / 2))];
        return new Evidence(texts[0], fold.Steps[0].Event)
        {
            Details = texts[1..],
            Source = last.Source,
            Caller = last.Event.Caller,
            Outer = last.Event.Outer,
        };
    }

    /// <summary>Returns a row that only counts some steps.</summary>
    public Evidence Summary(List<OperationStep> steps)
    {
        var kinds = steps.GroupBy(step => step.IsOfSuite ? "call" : step.Event.Kind, (verb, alike) => $"{verb}s {Counted([.. alike])}");
        int unanswered = steps.Count(step => step is { Call.Answer: null });
        string remark = unanswered == 0 ? "" : $"; no reply to {unanswered} of them";
        return new Evidence($"{TraceText.List([.. kinds])}{words.InAll}{Until(steps)}{remark}", steps[0].Event);
    }

    private static string Until(List<OperationStep> steps) =>
        When(steps[^1].Event) == When(steps[0].Event) ? "" : $", until {When(steps[^1].Event)}";

    private static string PluralOf(OperationStep step) => (step.Event.Event, step.Event.Variant) switch
    {
        (EventKind.Read, EventVariant.Listing) => "lists of names",
        (EventKind.Read, EventVariant.Incomplete) => "missing files",
        (EventKind.Write, EventVariant.Incomplete) => "parts of files",
        _ => "files",
    };

    private string Files(List<OperationStep> steps)
    {
        List<string> names = [.. steps.Select(step => step.Event.Text).Distinct()];
        string files = names.Count > FilesMax ? $"{names.Count} {PluralOf(steps[0])}: {names[0]}, ..., {names[^1]}" : TraceText.List(names);
        string times = names.Count == steps.Count ? "" : $", {words.Times(steps.Count)}{words.InAll}";
        return $"{steps[0].Event.Kind}s {files}{times}{(steps[0].IsOfPart ? ", with only a part of the text" : "")}";
    }

    private string Pauses(List<OperationStep> steps)
    {
        List<TimeSpan> pauses = [.. steps.Select(step => step.Pause).OfType<TimeSpan>()];
        if (!pauses.Exists(pause => pause >= Noticeable))
            return "";
        var longest = steps.MaxBy(step => step.Pause)!;
        return $"; pauses {Range(pauses)}{words.PauseIn(longest.Event.Node, longest.IdleFrom, pauses.Max())}";
    }

    private static string Range(List<TimeSpan> times)
    {
        var (least, most) = (times.Min(), times.Max());
        if (Span(least) == Span(most))
            return Span(most);
        return $"{(10 * least > 9 * most ? "about" : "up to")} {Span(most)}";
    }

    // A request that arrives late, or twice, may be executed after its caller has gone on.
    private static string Arrivals(List<OperationStep> steps)
    {
        var arrivals = steps.SelectMany(step => step.Call!.Events.Where(arrival => arrival.Event == EventKind.Receive), (step, arrival) =>
            (Arrival: arrival, IsCopy: arrival != step.Call!.Receive, IsLate: IsLate(arrival, step.Call)));
        var (last, isCopy, _) = arrivals.LastOrDefault(one => one.IsCopy || one.IsLate);
        if (last is null)
            return "";
        if (isCopy)
            return $"; a copy arrives at {When(last)}";
        return $"; {(steps.Count == 1 ? "it" : "one")} arrives only at {When(last)}";
    }

    private static bool IsLate(TraceEvent arrival, TracedCall call) => arrival.Variant == EventVariant.Delayed && arrival.Id > call.End?.Id;

    private string Patience(List<OperationStep> steps)
    {
        List<TimeSpan> times = [.. steps.Where(step => step.Call!.End is not null).Select(step => step.Call!.Duration)];
        var longest = steps.Select(step => step.Call!).MaxBy(call => call.Duration)!;
        if (times.Count > 0)
            return $" after {Range(times)}{words.PauseIn(longest.Caller, longest.Send.At, longest.Duration)}";
        return steps[0].Event.Wait?.Timeout is { } timeout ? $" yet (timeout: {Span(timeout)})" : " yet";
    }

    private List<string> Of(List<OperationStep> steps, string until, int fatesMax)
    {
        if (steps[0].Call is null)
            return [Files(steps)];
        bool isBroadcast = steps.Count == steps.DistinctBy(step => step.Event.Peer).Count();
        string times = isBroadcast ? "" : $", {words.Times(steps.Count)}{words.InAll}{until}";
        string sent = steps[0].IsOfSuite
            ? $"calls {Request(steps)} on {Targets(steps)}{times}"
            : $"sends {Request(steps)} to {Targets(steps)}{times}";
        var fates = steps.GroupBy(folding.FateOf, (_, alike) => alike.ToList()).ToList();
        if (fates.Count == 1)
            return [$"{sent}{(steps[0].Fate == CallFate.None ? "" : $"; {Fate(steps)}")}{Arrivals(steps)}{Pauses(steps)}"];

        var latest = fates.OrderBy(alike => alike[^1].Event.Id).TakeLast(fatesMax).ToList();
        int others = steps.Count - latest.Sum(alike => alike.Count);
        var lines = latest.Select(alike => $"- {(isBroadcast ? "" : $"{Total(alike)} ")}to {Targets(alike)}: {Fate(alike)}{Arrivals(alike)}");
        return [$"{sent}{Pauses(steps)}:", .. others == 0 ? lines : lines.Prepend($"- {words.Times(others)} with other results")];
    }

    // Before several targets, a plain count would read as that of each.
    private string Total(List<OperationStep> steps) =>
        words.Times(steps.Count) + (steps.Exists(step => step.Event.Peer != steps[0].Event.Peer) ? words.InAll : "");

    private string Counted(List<OperationStep> steps)
    {
        if (steps[0].Call is not null)
            return string.Join(", ", steps.CountBy(step => step.Event.Type!).Select(type => $"{type.Key} {words.Times(type.Value)}"));
        var kinds = steps.DistinctBy(step => step.Event.Text).GroupBy(PluralOf);
        return string.Join(", ", kinds.Select(alike => alike.Count() == 1 ? alike.First().Event.Text : $"{alike.Count()} {alike.Key}"));
    }

    private static string Replies(List<OperationStep> steps) => MessageSeries.Text(steps.Select(step => step.Reply!));

    private string Request(List<OperationStep> steps)
    {
        var first = steps[0].Event;
        bool isConstant = steps.TrueForAll(step => step.Event.Content == first.Content);
        if (isConstant && _written is not null && _written.Type == first.Type && _written.Content == first.Content)
            return $"the same {first.Type}";
        _written = isConstant ? first : null;
        return MessageSeries.Text(steps.Select(step => step.Event));
    }

    private string Targets(List<OperationStep> steps) => words.NamesInOrder(steps.Select(step => step.Event.Peer!));

    private string Fate(List<OperationStep> steps)
    {
        if (steps[0].Result is { } result)
            return $"{result.Type} returns {MessageSeries.Text(steps.Select(step => step.Result!))}".TrimEnd();
        if (steps[0].Fate == CallFate.NotAwaited)
            return "goes on before a reply comes";
        if (steps[0].Fate != CallFate.Answered)
            return $"no reply{Patience(steps)}: {Reason(steps)}";
        bool isSlow = steps.Exists(step => step.Call!.Duration >= Slow);
        return $"gets {Replies(steps)}{(isSlow ? Patience(steps) : "")}";
    }

    private static string Reason(List<OperationStep> steps) => steps[0].Fate switch
    {
        CallFate.Lost => "the request is lost",
        CallFate.Cut => "the link is cut",
        CallFate.Down => "the target is down",
        CallFate.Crashed => "the target crashes before it answers",
        CallFate.ReplyLost => $"{Replies(steps)} is lost",
        CallFate.ReplyCut => $"{Replies(steps)} is lost, because the link back is cut",
        CallFate.Late when steps.TrueForAll(step => step.Call!.Late is not null) =>
            $"{Replies(steps)} arrives after {Range(steps.ConvertAll(step => step.Call!.Late!.At - step.Event.At))}",
        CallFate.Late => $"{Replies(steps)} is too late",
        CallFate.Unanswered => "the handler doesn't answer",
        _ => steps[^1].Reply is null ? "the request has not arrived" : $"{Replies(steps)} is still on its way",
    };
}
