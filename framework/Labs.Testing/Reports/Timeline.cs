using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lays out the facts that explain a failure as a table in order of time, with a virtual time, a node and a sentence in each
/// row.</summary>
/// <remarks>
/// <para>The diagnosis has already chosen the facts from the run's trace. The <i>lead</i>, the fact that it considers the likely cause, is
/// marked with <c>&gt;</c>. Below a row come the fact's details, its source location, the quoted code, and the code's callers.</para>
/// <para>To keep the report short, a location is normally printed only the first time it occurs, and the code itself is quoted only for the
/// most important facts.</para>
/// </remarks>
/// <param name="code">Formats source locations, and fetches the code at them.</param>
internal sealed class Timeline(Diagnosis diagnosis, CodeQuote code)
{
    private readonly Evidence? _lead = diagnosis.Lead;

    // The diagnosis's best guess at the cause, even if it is too unreliable to be the lead. Without a guess, the most relevant fact.
    private readonly Evidence? _mainFact = diagnosis.Cause ?? diagnosis.ShownRows.FirstOrDefault();

    /// <summary>Whether every fact also shows its event's number, its line of code, and that line's caller.</summary>
    public bool IsVerbose { get; init; }

    public List<ReportLine> Lines(IReadOnlyList<Evidence> facts)
    {
        if (facts.Count == 0)
            return [];
        int timeWidth = facts.Max(fact => PhraseFormatter.FormatTime(fact.At).Length);
        int nodeWidth = facts.Max(fact => NameOf(fact).Length);
        List<ReportLine> lines = [];
        HashSet<(string Sources, SourceLine? Caller, SourceLine? OuterCaller)> shownLocations = [];
        foreach (var fact in Diagnosis.InOrderOfTime(facts))
        {
            bool isLead = fact == _lead;
            string head = $"{(isLead ? '>' : ' ')} {PhraseFormatter.FormatTime(fact.At).PadLeft(timeWidth)}  ";
            // A fact about several nodes has no node column. A fact inside nested request handlers is indented by its depth.
            if (fact.Node.Length > 0)
                head += $"{NameOf(fact).PadRight(nodeWidth + (2 * fact.Depth))}  ";
            string eventNumber = IsVerbose ? NameEvent(fact) : "";
            // Facts can contain a student's text, so Plain reduces them to one line without control characters.
            string sentence = TraceText.Plain(fact.Text + fact.TextSuffix);
            lines.Add(new ReportLine(head, sentence + eventNumber, isLead ? LineStyle.Lead : LineStyle.Plain));
            string indent = new(' ', head.Length);
            lines.AddRange(fact.DetailLines.Select(text => new ReportLine(indent, TraceText.Plain(text))));
            bool isNewLocation = shownLocations.Add((string.Join(' ', fact.Sources), code.CallerOfHelper(fact), fact.OuterCaller));
            // A fact with IsBlankTurn says only that the node's code ran, so it would be useless without its location.
            if (isNewLocation || fact.IsBlankTurn || ShouldQuoteCode(fact) || isLead)
                lines.AddRange(CodeOf(fact).Select(text => new ReportLine(indent, TraceText.Plain(text), LineStyle.Code)));
        }

        return lines;
    }

    // Quotes the main fact, and the facts that the failure's message refers to (IsCited). A fact about a whole turn (all that a node did in
    // response to one input) is not quoted, because its line shows little more than which method ran.
    private bool ShouldQuoteCode(Evidence fact) => IsVerbose || (!fact.DescribesTurn && (fact == _mainFact || fact.IsCited));

    private IEnumerable<string> CodeOf(Evidence fact)
    {
        var lines = fact.Sources;
        if (lines.Count == 0)
            yield break;
        foreach (var (index, line) in lines.Index())
        {
            yield return index == 0 ? code.Place(line) : $"or {code.Place(line)}";
            if (ShouldQuoteCode(fact) && code.Quote(line) is { } quote)
                yield return $"| {quote}";
        }

        // Caller is the direct caller. OuterCaller is set only if one class sent a request on behalf of another. For example, if a lock
        // calls a client stub, the fact's own line is in the stub, and OuterCaller is the line in the lock.
        SourceLine?[] callers = [IsVerbose ? fact.Caller : code.CallerOfHelper(fact), fact.OuterCaller];
        foreach (var caller in callers.OfType<SourceLine>().Except(lines))
        {
            yield return $"called from {code.Place(caller)}";
            if (ShouldQuoteCode(fact) && caller == code.CallerOfHelper(fact) && code.Quote(caller) is { } quote)
                yield return $"| {quote}";
        }
    }

    private string NameEvent(Evidence fact)
    {
        var (happened, isNearby) = diagnosis.Scene.PlaceOf(fact);
        return $" ({(isNearby ? "near " : "")}event {happened.Id})";
    }

    private string NameOf(Evidence fact) => diagnosis.Scene.Formatter.NameNode(fact.Node);
}
