using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <content>Follows the end of a chain into the code: to the line that would end the wait, but that the running code passes by.</content>
internal sealed partial class WaitChain
{
    private const int PlacesMax = 2;

    /// <summary>Returns the link that follows the last one of a chain; null if no code that still runs could end the wait.</summary>
    public StallClue? Skipped(IReadOnlyList<StallClue> chain)
    {
        if (_run.Coverage is not { } coverage || _run.Expected is null || chain is not [.., { Event: var last }])
            return null;
        var sent = chain.LastOrDefault(clue => clue.Event.Event == EventKind.Send)?.Event;
        var call = last.Event == EventKind.Reply && sent is not null && _run.IsRecent(sent) ? _run.Index.CallOf(last) : null;
        return last switch
        {
            { Event: EventKind.Waits, Variant: EventVariant.None or EventVariant.ForAny, Wait.Lasted: null }
                or { Event: EventKind.Pending or EventKind.Receive } => At(last.Node, code => code.Doing(CodeUse.Completes)),
            { Event: EventKind.Waits, Variant: EventVariant.ForDelay } when _run.IsRecent(last) =>
                At(last.Node, code => code.InputOf(last.Source), "That loop"),
            // Between peers, a refusal already says why nothing happens. But a consent should have had an effect.
            _ when call is { IsWithinGroup: true } =>
                IsRefused(call) ? null : At(_late.Contains(call.Caller) ? call.Caller : call.Target, code => code.Awaited()),
            _ when call is not null => At(call.Target, code => code.InputOf(last.Source, last.Caller), "That answer", since: last.At),
            { Event: EventKind.Expects } => _late.Select(node => At(node, code => code.Doing(CodeUse.Sends))).FirstOrDefault(),
            _ => sent?.Source is { } line && _pending is null ? At(sent.Node, code => code.Doing(CodeUse.Sends, line)) : null,
        };

        StallClue? At(string node, Func<SkippedCode, Skip?> find, string? reader = null, TimeSpan since = default) =>
            _run.IsRunning(node) && find(new SkippedCode(coverage, node, since > _run.Half ? since : _run.Half)) is { } skip
                ? Told(node, skip, reader, last)
                : null;
    }

    // If many methods could end the wait, naming some of them would be a guess.
    private StallClue? Told(string node, Skip skip, string? reader, TraceEvent last)
    {
        if (skip.Places.Count > PlacesMax)
            return null;
        string member = Member(skip.Needed.Member);
        string effect = skip.Needed.Use switch
        {
            CodeUse.Changes => $"changes {(reader is null ? member : "it")}",
            CodeUse.Sends => "sends a request",
            CodeUse.Completes => "completes a task",
            _ => $"calls {member}",
        };
        string text = $"{_words.Name(node)} still runs {List([.. skip.Places.Select(place => Member(place.Method))])}, "
            + $"but doesn't reach the code that {effect}";
        return new StallClue(reader is null ? text : $"{reader} depends on {member}; {text}", last)
        {
            Source = skip.Places[0].Line,
            Caller = null,
            Alternative = skip.Places.ElementAtOrDefault(1)?.Line,
        };
    }
}
