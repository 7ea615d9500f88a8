using Labs.Checking;
using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Finds where a wrong result came from: the line that returned it, the server that answered, and the other attempts.</summary>
internal sealed class AnswerFinder(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly ReplyText _replies = new(scene);

    public IEnumerable<Evidence> Find()
    {
        if (!scene.IsJudged || scene.Operation is not { End: not null } wrong)
            return [];
        List<Evidence> own = [.. OfResult(wrong)];
        if (wrong.Begin.Event == EventKind.Called)
        {
            bool isRead = StepsOf(wrong).FindLast(IsOwnExit)?.Value is not null;
            return isRead ? [.. OfCallBefore(wrong.Begin), .. own] : own;
        }

        return EarlierWrite(scene) is { } write ? [.. own, .. OfEarlierWrite(write)] : own;
    }

    /// <summary>Returns the write that the wrong result contradicts, or the last one before a wrong read; null if there is none.</summary>
    public static TracedOperation? EarlierWrite(FailureScene scene)
    {
        var wrong = scene.Operation!;
        var others = scene.Index.Operations.Where(other => other != wrong && other.End?.Id < wrong.End?.Id).ToList();
        var marked = others.FindLast(other => other.IsWrong);
        if (marked is not null || !IsRead(wrong))
            return marked;
        return others.FindLast(other => other.Begin.Type == wrong.Begin.Type && HasWritten(other, wrong));
    }

    public static bool IsRead(TracedOperation operation) => operation.Begin.Operation?.Kind == nameof(OperationKind.Get);

    private IEnumerable<Evidence> OfResult(TracedOperation operation)
    {
        var steps = StepsOf(operation);
        if (steps.FindLast(IsOwnExit) is not { } exit)
            return [];
        var result = new Evidence($"{exit.Type} {Returns(exit)}", exit) { Kind = FactKind.Result, IsCited = !IsRead(operation) };
        var last = LastAnswered(steps);
        // The suite's own server has no line, and the student knows only what the suite's method has returned.
        if (last?.Reply!.Source is null && steps.FindLast(IsSuiteExit) is { } told)
            return [result, OfSuiteExit(told)];
        if (last is null)
            return [result];

        bool isResent = CallsOf(steps).Any(call => call.Send.Content == last.Send.Content && call.Send.At < last.Send.At);
        var reply = _replies.Of(last, isResent ? $"a resent {last.Send.Type}" : $"{last.Send.Type}");
        // A clerk only passes on the value that it reads.
        if (IsRead(operation))
            return [reply with { Kind = FactKind.Result }, result with { Relevance = Relevance.Background, Source = null }];
        return [result, reply with { IsCited = true }, .. OtherAttempt(steps, last)];
    }

    // A write is of little interest if it was sent once, and its server waited for the others.
    private IEnumerable<Evidence> OfEarlierWrite(TracedOperation write)
    {
        var steps = StepsOf(write);
        if (LastAnswered(steps) is not { } last)
            return [];
        List<Evidence> attempts = [.. OtherAttempt(steps, last)];
        bool isOrdinary = attempts.Count == 0 && !write.IsWrong && _replies.IsConfirmed(last);
        string kind = write.Begin.Operation?.Kind?.ToLowerInvariant() ?? "operation";
        string value = write.Begin.Operation?.Value is { } written ? $" of {TraceText.Excerpt(written, 0)}" : "";
        var reply = _replies.Of(last, $"the {kind}{value}");
        return [reply with { Relevance = isOrdinary ? Relevance.Background : Relevance.Supporting }, .. attempts];
    }

    // A call without a result can only have made a change, which the wrong call has then read.
    private IEnumerable<Evidence> OfCallBefore(TraceEvent call)
    {
        var before = _index.Events.TakeWhile(happened => happened.Id < call.Id).ToList();
        var exit = before.FindLast(one => IsOwnExit(one) && one.Value is null && one.Node == call.Node);
        if (exit is null)
            yield break;
        yield return new Evidence($"{exit.Type} returns", exit) { Kind = FactKind.Result };
        if (before.FindLast(one => IsSuiteExit(one) && one.Activity == exit.Activity && one.Id < exit.Id) is { } told)
            yield return OfSuiteExit(told);
    }

    private static bool IsOwnExit(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.None };

    private static bool IsSuiteExit(TraceEvent happened) => happened is { Event: EventKind.Exit, Variant: EventVariant.FromSuite };

    private static Evidence OfSuiteExit(TraceEvent exit) => new($"its call of {exit.Type} {Returns(exit)}", exit);

    // A write with an unknown result need not have happened, unless the read has got its value.
    private static bool HasWritten(TracedOperation operation, TracedOperation read)
    {
        if (operation.End?.Operation is not { Kind: nameof(OperationKind.Put) or nameof(OperationKind.Append) } write)
            return false;
        bool isSeen = write.Value is { } value && read.End?.Operation?.Value?.Contains(value, StringComparison.Ordinal) == true;
        return write.Result == nameof(OperationResult.Ok) || (write.Result == nameof(OperationResult.Maybe) && isSeen);
    }

    private List<TraceEvent> StepsOf(TracedOperation operation)
    {
        var begin = operation.Begin;
        var first = _index.EffectsOf(begin).Prepend(begin)
            .FirstOrDefault(step => step.Node == begin.Node && step.Event is EventKind.Enter or EventKind.Send);
        return first is null ? [] : _index.StepsBetween(first, operation.End!);
    }

    private IEnumerable<TracedCall> CallsOf(List<TraceEvent> steps) =>
        steps.Where(step => step.Event == EventKind.Send).Select(_index.CallOf).OfType<TracedCall>();

    // If the network has duplicated the request, the first reply need not be the one that arrived.
    private TracedCall? LastAnswered(List<TraceEvent> steps)
    {
        var last = CallsOf(steps).Where(call => call.Answer?.Id < steps[^1].Id).MaxBy(call => call.Answer!.Id);
        return last?.AsAnswered(_index);
    }

    // Another request may have been executed if it has arrived, and the caller has not got an immediate refusal.
    private IEnumerable<Evidence> OtherAttempt(List<TraceEvent> steps, TracedCall last)
    {
        var doubtful = CallsOf(steps)
            .Where(call => call.Send != last.Send && call.Send.Type == last.Send.Type && call.Receive?.Id < last.Reply!.Id)
            .Where(call => call.Answer is null || call.Reply?.At > call.Receive!.At)
            .ToList();
        var other = doubtful.Find(call => call.Reply?.At != call.Receive!.At) ?? doubtful.FirstOrDefault();
        if (other is null)
            return Duplicate(last);
        var arrival = new Evidence($"gets {other.Send.Type} from {scene.Words.Name(other.Caller)}", other.Receive!)
        {
            Input = other.Receive,
            Sequel = Fate(other, steps[^1]),
            Details = other.Send.Content == last.Send.Content ? [] : [Difference(other.Send, last.Send)],
        };
        return [arrival];
    }

    private IEnumerable<Evidence> Duplicate(TracedCall call)
    {
        var arrivals = _index.CallOf(call.Send)!.Events.Where(one => one.Event == EventKind.Receive && one.Id < call.Reply!.Id);
        return arrivals.Skip(1).Take(1)
            .Select(copy => new Evidence($"gets a duplicate of {copy.Type} from the network", copy) { Input = copy });
    }

    private static string Difference(TraceEvent other, TraceEvent last)
    {
        var pairs = RecordText.Fields(Message(other)).Zip(RecordText.Fields(Message(last)));
        var differences = pairs.Where(pair => pair.First != pair.Second && pair.First.Name == pair.Second.Name)
            .Select(pair => $"{pair.First.Name}={pair.Second.Value} instead of {pair.First.Value}");
        return $"the last attempt has {TraceText.List([.. differences.DefaultIfEmpty("other content")])}";
    }

    private string Fate(TracedCall call, TraceEvent end)
    {
        if (call.Reply is not { } reply || reply.Id > end.Id)
            return ", and doesn't answer it";
        if (call.Answer?.Id < end.Id)
            return $", and answers {Message(call.Answer)}{_replies.Handling(call)}";
        return $", and answers {Message(reply)}; the caller doesn't get that reply";
    }
}
