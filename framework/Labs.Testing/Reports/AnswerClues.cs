using Labs.Checking;
using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Tells where a result came from: the line that returned it, the server that answered, and the other attempts.</summary>
internal sealed class AnswerClues(RunIndex index)
{
    private readonly Wording _words = new(index);

    /// <summary>Describes an operation that has returned. The last sentence with a line is nearest to the source of the result.</summary>
    public IEnumerable<StallClue> Of(TracedOperation operation)
    {
        var steps = StepsOf(operation);
        if (steps.FindLast(IsOwnExit) is not { } exit)
            yield break;
        var last = LastAnswered(steps);
        // The suite's own server has no line, and the student knows only what the suite's method has returned.
        var told = last?.Reply!.Source is null ? steps.FindLast(IsSuiteExit) : null;
        bool isRead = operation.Begin.Operation?.Kind == nameof(OperationKind.Get);
        // A clerk only passes on the value that it reads.
        yield return OfExit(exit) with { IsAside = isRead && last is not null };
        if (told is not null)
            yield return OfSuiteExit(told);
        if (told is not null || last is not { Receive: { } receive, Reply: { } reply })
            yield break;

        var passed = PassedOn(index.StepsBetween(receive, reply).FindLast(step => step.Event == EventKind.Exit));
        int sent = CallsOf(steps).Count(call => call.Send.Type == last.Send.Type);
        string got = sent == 1 ? "got" : "last got";
        string text = $"It had sent {last.Send.Type} {_words.Times(sent)}, and {got} {Message(reply)} from {Answerer(last)}";
        yield return new StallClue(text, reply) { IsAside = passed is not null };
        if (passed is not null)
            yield return passed;
        if (OtherAttempt(steps, last) is { } attempt)
            yield return attempt;
    }

    /// <summary>Describes a write before the wrong read, unless it was sent once, and its server waited for the others.</summary>
    public IEnumerable<StallClue> OfEarlierWrite(TracedOperation write)
    {
        var steps = StepsOf(write);
        if (LastAnswered(steps) is not { Reply: { } reply } last)
            yield break;
        var attempt = OtherAttempt(steps, last);
        if (attempt is null && !write.IsWrong && IsConfirmed(last))
            yield break;
        string kind = write.Begin.Operation?.Kind?.ToLowerInvariant() ?? "operation";
        string value = write.Begin.Operation?.Value is { } written ? $" of {TraceText.Excerpt(written, 0)}" : "";
        yield return new StallClue($"The {kind}{value} had been answered at {When(reply)} by {Answerer(last)}", reply) { IsAside = true };
        if (attempt is not null)
            yield return attempt;
    }

    /// <summary>Describes the last call without a result before a call of the scenario. Such a call can only have made a change.</summary>
    public IEnumerable<StallClue> OfCallBefore(TraceEvent call)
    {
        var before = index.Events.TakeWhile(happened => happened.Id < call.Id).ToList();
        var exit = before.FindLast(one => IsOwnExit(one) && one.Value is null && one.Node == call.Node);
        if (exit is null)
            yield break;
        yield return new StallClue($"At {When(exit)}, {exit.Type} of {_words.Name(exit.Node)} had returned", exit);
        if (before.FindLast(one => IsSuiteExit(one) && one.Activity == exit.Activity && one.Id < exit.Id) is { } told)
            yield return OfSuiteExit(told);
    }

    /// <summary>Describes a node's call of the suite, with the message that led to it.</summary>
    public StallClue OfUpcall(TraceEvent call)
    {
        string did = call.Variant == EventVariant.Declared ? call.Text : $"called {Message(call)}";
        var input = index.CausesOf(call).TakeWhile(cause => cause.At == call.At && cause.Node == call.Node)
            .FirstOrDefault(cause => cause.Event is EventKind.Receive or EventKind.Answer);
        string after = input is null ? "" : $", just after {Message(input)} from {_words.Name(input.Peer!)}";
        return new StallClue($"{_words.Name(call.Node)} {did}{after}", call);
    }

    private static bool IsOwnExit(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.None };

    private static bool IsSuiteExit(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.FromSuite };

    private static StallClue OfSuiteExit(TraceEvent exit) =>
        new($"Its last call of the tests, {exit.Type}, had {Returned(exit)}", exit) { IsAside = true };

    private StallClue OfExit(TraceEvent exit) => new($"{exit.Type} of {_words.Name(exit.Node)} {Returned(exit)}", exit);

    private List<TraceEvent> StepsOf(TracedOperation operation)
    {
        var begin = operation.Begin;
        var first = index.EffectsOf(begin).Prepend(begin)
            .FirstOrDefault(step => step.Node == begin.Node && step.Event is EventKind.Enter or EventKind.Send);
        return first is null ? [] : index.StepsBetween(first, operation.End!);
    }

    private IEnumerable<TracedCall> CallsOf(List<TraceEvent> steps) =>
        steps.Where(step => step.Event == EventKind.Send).Select(index.CallOf).OfType<TracedCall>();

    // If the network has duplicated the request, the first reply need not be the one that arrived.
    private TracedCall? LastAnswered(List<TraceEvent> steps)
    {
        var last = CallsOf(steps).Where(call => call.Answer?.Id < steps[^1].Id).MaxBy(call => call.Answer!.Id);
        return last?.AsAnswered(index);
    }

    private string Answerer(TracedCall call) => $"{_words.Name(call.Target)}{Standing(call.Reply!)}{Handling(call)}";

    // A role is only the server's own belief, so a later term or view of another leader says most.
    private string Standing(TraceEvent reply)
    {
        var own = index.ConditionAfter(reply);
        if (own?.Epoch is not { } epoch || own.RoleName is null)
            return "";
        string standing = $"{own.RoleName} in {epoch.Name} {epoch.Text}";
        var newer = PeersAt(reply).Where(other => other.Role == StateRole.Leads && other.EpochNumber > own.EpochNumber)
            .MaxBy(other => other.EpochNumber);
        if (newer is null)
            return $", {standing}";
        return $", {standing} ({_words.Name(newer.Since.Node)} was already {newer.RoleName} in {epoch.Name} {newer.Epoch!.Text})";
    }

    // Tells whom the handler had asked before it replied. If a method of a contract has done the asking, its messages say nothing.
    private string Handling(TracedCall call)
    {
        if (call is not { Receive: { } receive, Reply: { } reply })
            return "";
        var steps = index.StepsBetween(receive, reply);
        if (steps.FindLast(step => step.Event == EventKind.Exit) is { } exit)
            return exit.Value == ValueText.Null ? $", whose {exit.Type} had {Returned(exit)}" : "";
        var asked = CallsOf(steps).ToList();
        if (asked is not [.., var last])
            return reply.At == receive.At && HasReplica(reply) ? ", which replied at once, without waiting for another server" : "";
        // One call of a round says nothing about the others.
        if (asked.Count(other => other.Send.At == last.Send.At) > 1)
            return "";
        string whose = $", whose {last.Send.Type} to {_words.Name(last.Target)}";
        if (last.Answer?.Id < reply.Id)
            return $"{whose} had been answered with {Message(last.Answer)}";
        return last.Timeout?.Id < reply.Id ? $"{whose} had ended without a reply" : $"{whose} had no reply yet";
    }

    private bool IsConfirmed(TracedCall call)
    {
        if (call.Reply!.At == call.Receive!.At)
            return !HasReplica(call.Reply);
        var steps = index.StepsBetween(call.Receive, call.Reply);
        if (steps.FindLast(step => step.Event == EventKind.Exit) is { } exit)
            return exit.Value != ValueText.Null;
        return CallsOf(steps).LastOrDefault() is not { } last || last.Answer?.Id < call.Reply.Id;
    }

    // A primary without a backup has no server to wait for.
    private bool HasReplica(TraceEvent reply) =>
        PeersAt(reply).Any(other => other.RoleName is not null && other.EpochNumber >= index.ConditionAfter(reply)?.EpochNumber);

    // Returns the conditions of the other servers of the group that are up at an event.
    private IEnumerable<NodeCondition> PeersAt(TraceEvent happened) => index.Nodes
        .Where(node => node != happened.Node && TracedEvents.GroupOf(node) == TracedEvents.GroupOf(happened.Node))
        .Select(node => index.ConditionsOf(node).LastOrDefault(condition => condition.Since.Id < happened.Id))
        .OfType<NodeCondition>().Where(condition => !condition.IsDown);

    // Another request may have been executed if it has arrived, and the caller has not got an immediate refusal.
    private StallClue? OtherAttempt(List<TraceEvent> steps, TracedCall last)
    {
        var others = CallsOf(steps).Where(call => call.Send != last.Send && call.Send.Type == last.Send.Type).ToList();
        var doubtful = others.FindAll(call =>
            call.Receive?.Id < last.Reply!.Id && (call.Answer is null || call.Reply?.At > call.Receive.At));
        if ((doubtful.Find(call => call.Reply?.At != call.Receive!.At) ?? doubtful.FirstOrDefault()) is not { } other)
            return Duplicate(last);
        string content = other.Send.Content == last.Send.Content ? "the same content" : Difference(other.Send, last.Send);
        string text = $"Another attempt, with {content}, had reached {_words.Name(other.Target)} "
            + $"at {When(other.Receive!)}{Fate(other, steps[^1])}";
        return new StallClue(text, other.Receive!) { IsAside = true };
    }

    private StallClue? Duplicate(TracedCall call)
    {
        int arrivals = index.CallOf(call.Send)!.Events.Count(one => one.Event == EventKind.Receive && one.Id < call.Reply!.Id);
        return arrivals < 2 ? null : new StallClue("The network had duplicated that request", call.Receive!) { IsAside = true };
    }

    private static string Difference(TraceEvent other, TraceEvent last)
    {
        var pairs = RecordText.Fields(Message(other)).Zip(RecordText.Fields(Message(last)));
        var differences = pairs.Where(pair => pair.First != pair.Second)
            .Select(pair => $"{pair.First.Name}={pair.First.Value} instead of {pair.Second.Value}");
        return TraceText.List([.. differences.DefaultIfEmpty("other content")]);
    }

    private string Fate(TracedCall call, TraceEvent end)
    {
        if (call.Reply is not { } reply || reply.Id > end.Id)
            return ", which had not replied";
        if (call.Answer?.Id < end.Id)
            return $"{Handling(call)}; it answered {Message(call.Answer)}";
        return $", but the caller didn't get its {Message(reply)}";
    }
}
