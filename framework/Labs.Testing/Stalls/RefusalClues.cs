using Labs.Simulation;
using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds elections and ballots that fail again and again. Their numbers change each time, so no two replies are equal.</summary>
/// <param name="run">The run.</param>
/// <param name="refusals">The replies that differ from those that led to progress.</param>
internal sealed class RefusalClues(StalledRun run, Refusals refusals)
{
    private const int RoundsMin = 5;

    public IEnumerable<StallClue> Find()
    {
        var answered = run.Calls
            .Where(call => call is { IsWithinGroup: true, Answer: not null } && call.Send.At >= run.Begin && run.IsRunning(call.Caller));
        return answered.GroupBy(call => (call.Caller, call.Target, call.Send.Type)).Select(link => AlwaysAlike(LastAlike([.. link])))
            .Concat(answered.GroupBy(call => (call.Target, call.Send.Type)).Select(calls => Idle(LastAlike([.. calls]))))
            .OfType<StallClue>();
    }

    // Returns the last calls whose replies have the same flags, if they fill most of the wait; otherwise none.
    private TracedCall[] LastAlike(TracedCall[] calls)
    {
        var alike = calls[(Array.FindLastIndex(calls, call => refusals.FlagsOf(call) != refusals.FlagsOf(calls[^1])) + 1)..];
        return alike.Length >= RoundsMin && run.End - alike[^1].Send.At <= run.Long && run.End - alike[0].Send.At >= run.Long ? alike : [];
    }

    private StallClue? AlwaysAlike(TracedCall[] rounds)
    {
        // Equal replies are a repetition, which has a separate clue.
        if (rounds is not [var first, ..] || rounds[^RoundsMin..].All(call => call.Content.Reply == rounds[^1].Content.Reply))
            return null;
        bool isFruitless = !refusals.IsComparable(first) && refusals.FlagsOf(first).Length > 0
            && rounds.DistinctBy(call => call.Content.Reply).Count() >= RoundsMin;
        if (!isFruitless && !refusals.IsRefusal(first))
            return null;
        string text = $"from {When(first.Send)} on, {first.Caller} sends {first.Send.Type} {run.Times(rounds.Length)} to {first.Target}, "
            + $"and always gets a reply like {first.ReplyText}{refusals.Contrast(first)}";
        var weight = isFruitless ? ClueWeight.FruitlessRounds : ClueWeight.ChangingRefusal;
        return new StallClue(text, first.Answer!) { Weight = weight, Source = first.Reply?.Source };
    }

    // A server may have a good reason to refuse all candidates, but then it has to try itself. The line of its refusal shows nothing.
    private StallClue? Idle(TracedCall[] refused)
    {
        if (refused is not [{ Reply: { } reply } first, ..] || !refusals.IsRefusal(first) || !run.IsRunning(first.Target))
            return null;
        var roles = refused.Select(call => run.Index.ConditionAfter(call.Send)?.Role).ToHashSet();
        string[] callers = [.. refused.Select(call => call.Caller).Distinct().Order(StringComparer.Ordinal)];
        int own = run.Calls.Where(call => (call.Caller, call.Send.Type) == (first.Target, first.Send.Type) && call.Send.Id > reply.Id)
            .DistinctBy(call => call.Send.At).Count();
        if (roles.Contains(StateRole.Leads) || !roles.Contains(StateRole.Stands) || own * RoundsMin > refused.Length)
            return null;
        string tries = own == 0 ? "never tries itself" : $"tries only {(own == 1 ? "once" : $"{own} times")} itself";
        string text = $"from {When(reply)} on, {first.Target} replies {refusals.FlagsOf(first)} {run.Times(refused.Length)} to the "
            + $"{first.Send.Type} of {string.Join(" and ", callers)}, but {tries}";
        if (LastEntryOf(first.Target) is { } its && callers.All(caller => LastEntryOf(caller) != its))
            text += $"; its log ends with {its}, and that of {callers[0]} with {LastEntryOf(callers[0]) ?? "nothing"}";
        return new StallClue(text, reply) { Weight = ClueWeight.IdleRefuser, Source = null };
    }

    private string? LastEntryOf(string node) => run.Events.Where(happened => happened.Node == node)
        .SelectMany(happened => happened.State ?? []).LastOrDefault(value => value.Role == StateRole.Log)?.Text.Split(' ')[^1];
}
