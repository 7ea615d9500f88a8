using Labs.Simulation;
using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds the server whose state differs from that of the others, or else the last change of the state that all share.</summary>
internal sealed class StateClues
{
    private const string LastCall = "last call";

    private readonly StalledRun _run;

    // For each group and name, the value of each server at the end.
    private readonly List<Value[]> _parts = [];

    public StateClues(StalledRun run)
    {
        _run = run;
        var last = new OrderedDictionary<(string Node, string Name), Value>();
        foreach (var happened in run.Events)
        {
            foreach (var (name, text, _) in Compared(happened))
            {
                if (last.GetValueOrDefault((happened.Node, name))?.Text != text)
                    last[(happened.Node, name)] = new Value(happened.Node, name, text, happened);
            }
        }

        // Clients need not agree with each other.
        var servers = run.Calls.Select(call => TracedEvents.GroupOf(call.Target)).ToHashSet();
        var names = last.Keys.Select(key => (Group: TracedEvents.GroupOf(key.Node), key.Name)).Distinct();
        foreach (var (group, name) in names.Where(key => servers.Contains(key.Group)))
        {
            // A server that is down or cut off is expected to differ.
            string[] all = [.. run.Nodes.Where(node => TracedEvents.GroupOf(node) == group)];
            var reachable = all.Where(node => all.Count(other => run.AreConnected(node, other)) * 2 > all.Length);
            Value[] values = [.. reachable.Select(node => last.GetValueOrDefault((node, name)) ?? new Value(node, name, "", null))];
            if (values.Length > 0)
                _parts.Add(values);
        }

        Differing = _parts.SelectMany(Stragglers).Select(value => value.Node).ToHashSet();
    }

    /// <summary>The servers whose state differs from that of most others.</summary>
    public IReadOnlySet<string> Differing { get; }

    public IEnumerable<StallClue> Find()
    {
        // Of several parts, the one that changed last is nearest to the failure.
        var parts = _parts.OrderBy(part => part[0].Name == LastCall)
            .ThenByDescending(part => part.Max(value => value.Set?.Id ?? 0)).ToList();
        var split = parts.Find(part => Stragglers(part).Length > 0);
        StallClue?[] clues = split is null ? [Scattered(parts) ?? Agreed(parts), LastProgress()]
            : [Differs(split), Kept(split), LastProgress()];
        return clues.OfType<StallClue>();
    }

    // Roles differ by design, and so may the state that a student shows. Without a probe, calls to the service still show progress.
    private static IEnumerable<StateValue> Compared(TraceEvent happened) =>
        (happened.State ?? []).Where(value => value.Role is StateRole.Plain or StateRole.Epoch or StateRole.Log or StateRole.Commit)
            .Concat(happened.Event == EventKind.Call ? [new StateValue(LastCall, happened.Value ?? "")] : []);

    // A server that still changes its state may yet catch up, so only those whose whole state is old count.
    private Value[] Stragglers(Value[] part) =>
        [.. Minority(part).Where(odd => _parts.SelectMany(other => other).Where(value => value.Node == odd.Node).All(IsOld))];

    private bool IsOld(Value value) => value.Set is null || _run.End - value.Set.At >= _run.Long;

    private static Value[] Minority(Value[] part) =>
        part.GroupBy(value => value.Text).FirstOrDefault(equal => equal.Count() * 2 > part.Length) is { } most
            ? [.. part.Where(value => value.Text != most.Key)]
            : [];

    private StallClue? Differs(Value[] part)
    {
        var odd = Stragglers(part).MaxBy(value => value.Set?.Id ?? 0)!;
        var usual = part.Except(Minority(part)).MinBy(value => value.Set?.Id ?? 0)!;
        // If the others have moved on without the server, its own last change was right. Then Kept says more.
        if (odd.Set is null || (odd.Set.Id < usual.Set?.Id && Kept(part) is not null))
            return null;
        string text = $"since {When(odd.Set)}, the {odd.Name} of {odd.Node} has been {odd}, but most servers have {usual}";
        return new StallClue(text, odd.Set) { Weight = ClueWeight.DifferingState, Source = _run.LineOf(odd.Set) };
    }

    // Finds a message from a server with the newer value to one that keeps the older value afterwards.
    private StallClue? Kept(Value[] part)
    {
        var newest = part.GroupBy(value => value.Text).MaxBy(equal => equal.Min(value => value.Set?.Id ?? 0))!;
        var newer = newest.ToDictionary(value => value.Node);
        var older = part.Except(newest).ToDictionary(value => value.Node);
        var arrivals = _run.Events.Where(happened => happened.Event is EventKind.Receive or EventKind.Answer
            && older.TryGetValue(happened.Node, out var kept) && happened.Id > (kept.Set?.Id ?? 0)
            && newer.TryGetValue(happened.Peer!, out var sender) && happened.Cause > sender.Set?.Id);
        // A small message may only ask what is missing, so the largest message is the most likely to carry the newer value.
        if (arrivals.MaxBy(arrival => _run.Index.CauseOf(arrival)?.Size) is not { } first)
            return null;
        var news = newer[first.Peer!];
        string text = $"at {When(first)}, {first.Node} hears from {news.Node}, whose {news.Name} is {news}, but its own stays {older[first.Node]}";
        bool isOrdered = newest.Any(value =>
            value.Set is { } set && _run.Index.CauseOf(set) is { Event: EventKind.Deviates or EventKind.Invoke });
        var weight = isOrdered ? ClueWeight.IgnoredChange : ClueWeight.KeptState;
        return new StallClue(text, first) { Weight = weight, Source = _run.LineOf(first) };
    }

    // If no majority shares a value, no single server can be blamed. So the clue is the last change, which should have made them agree.
    private StallClue? Scattered(List<Value[]> parts)
    {
        var part = parts.Find(part => part.Length > 1 && part.All(IsOld)
            && part.CountBy(value => value.Text).All(equal => equal.Value * 2 <= part.Length));
        if (part?.MaxBy(value => value.Set?.Id ?? 0) is not { Set: { } change } last)
            return null;
        var other = part.First(value => value.Text != last.Text);
        string text = $"the servers differ in their {last.Name}, which {last.Node} changed last, at {When(change)}: it has {last}, but "
            + $"{other.Node} has {other}";
        return new StallClue(text, change) { Weight = ClueWeight.ScatteredState, Source = _run.LineOf(change) };
    }

    private StallClue? Agreed(List<Value[]> parts)
    {
        var settled = parts.Find(part =>
            part.Length > 1 && part.All(value => value.Text.Length > 0 && IsOld(value) && value.Text == part[0].Text));
        if (settled?.MinBy(value => value.Set!.Id) is not { Set: { } first } origin)
            return null;
        string text = $"the {origin.Name} of all servers stays {origin}";
        // If other state keeps changing, the servers have work, and a reply should have completed it.
        var moving = parts.SelectMany(part => part).FirstOrDefault(value => value.Node == origin.Node && !IsOld(value));
        var next = _run.Calls.FirstOrDefault(call =>
            call.Caller == origin.Node && call.Send.At >= _run.Begin && call.Answer?.Id > first.Id);
        if (moving is null || next?.Answer is not { } answer)
        {
            text += $", which {origin.Node} reached first, at {When(first)}";
            return new StallClue(text, first) { Weight = ClueWeight.SettledState, Source = _run.LineOf(first) };
        }

        text += $", although {origin.Node} gets replies from {When(answer)} on, and its {moving.Name} keeps changing";
        return new StallClue(text, answer) { Weight = ClueWeight.SettledState, Source = next.Send.Source };
    }

    private StallClue? LastProgress()
    {
        var last = _run.Events.LastOrDefault(happened => happened.Is(EventRoles.Progress));
        if (last is null || last.At < _run.Begin || _run.End - last.At < _run.Long)
            return null;
        string what = last.Event == EventKind.Story ? last.Text : $"{last.Node} {last.Kind} {RecordText.Brief(last.Value ?? last.Text)}";
        return new StallClue($"the last progress is at {When(last)}: {what}", last) { Weight = ClueWeight.LastProgress };
    }

    /// <summary>A part of a server's state at the end of the run.</summary>
    /// <param name="Node">The server.</param>
    /// <param name="Name">The part's name.</param>
    /// <param name="Text">The value.</param>
    /// <param name="Set">The event that set it; null if the server never had a value.</param>
    private sealed record Value(string Node, string Name, string Text, TraceEvent? Set)
    {
        public override string ToString() => Text.Length == 0 ? "empty" : RecordText.Brief(Text);
    }
}
