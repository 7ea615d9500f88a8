using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds the one call that stands out among several which repeat until the end: it alone has another reply.</summary>
/// <param name="run">The run.</param>
internal sealed class OddReplyClues(StalledRun run)
{
    private const int RoundsMin = 3;

    public IEnumerable<StallClue> Find()
    {
        TracedCall[][] steady =
        [
            .. run.Calls.Where(call => call.Reply is not null).GroupBy(call => (call.Caller, call.Target, call.Send.Type))
                .Select(link => LastEqual([.. link]))
                .Where(rounds => rounds.Length >= RoundsMin && run.End - rounds[^1].Send.At <= run.Long),
        ];
        var ofCaller = steady.Where(rounds => rounds[0] is { IsWithinGroup: true, Answer: not null })
            .GroupBy(rounds => (rounds[0].Caller, rounds[0].Send.Content));
        var ofTarget = steady.Where(rounds => !rounds[0].IsWithinGroup).GroupBy(rounds => (rounds[0].Target, rounds[0].Send.Type));
        // Several servers may ignore the same news, and one of them is enough.
        var unheeded = ofCaller.Select(Unheeded).OfType<StallClue>().OrderByDescending(clue => clue.Weight).Take(1);
        return unheeded.Concat(ofTarget.Select(Singled).OfType<StallClue>());
    }

    private static TracedCall[] LastEqual(TracedCall[] link) => link[(Array.FindLastIndex(link, call =>
        (call.Send.Content, call.Reply!.Content) != (link[^1].Send.Content, link[^1].Reply!.Content)) + 1)..];

    private static (TracedCall[] Odd, TracedCall Usual)? Split(IEnumerable<TracedCall[]> links) =>
        links.GroupBy(rounds => rounds[0].Reply!.Content).OrderBy(equal => equal.Count()).Select(equal => equal.ToArray()).ToArray()
            is [[var odd], [var usual, _, ..]] ? (odd, usual[0]) : null;

    // One server has news, but the caller's request never shows that it has learned them.
    private StallClue? Unheeded(IEnumerable<TracedCall[]> links)
    {
        if (Split(links) is not var (odd, _))
            return null;
        var first = odd[0];
        string text = $"from {When(first.Send)} on, only {first.Target} replies {first.ReplyText} to {first.Caller}, "
            + $"{run.Times(odd.Length)}, but {first.Caller} keeps sending {first.RequestText}";
        return new StallClue(text, first.Answer!)
        {
            Weight = run.Asked.Contains(first.Caller) ? ClueWeight.UnheededReply : ClueWeight.OddReply,
            Source = first.Send.Source,
        };
    }

    // The second round shows that the server repeats itself.
    private StallClue? Singled(IEnumerable<TracedCall[]> links)
    {
        if (Split(links) is not var (odd, usual))
            return null;
        var first = odd[0];
        string lost = odd.All(call => call.Answer is null) ? ", which gets none of these replies" : "";
        string text = $"from {When(first.Send)} on, {first.Target} replies {first.ReplyText} {run.Times(odd.Length)} to "
            + $"{first.Caller}{lost}; other callers get {usual.ReplyText}";
        return new StallClue(text, odd[1].Reply!) { Weight = ClueWeight.OddReply };
    }
}
