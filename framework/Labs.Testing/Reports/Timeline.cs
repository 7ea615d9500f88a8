using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lays out a diagnosis as rows in the order of time. Each row has a time, a node and one fact.</summary>
internal sealed class Timeline(Diagnosis diagnosis, CodeQuote code)
{
    private readonly Evidence? _lead = diagnosis.Lead;
    private readonly Evidence? _first = diagnosis.Cause ?? diagnosis.Shown.FirstOrDefault();

    /// <summary>Whether each fact has its event, its code and its caller.</summary>
    public bool IsVerbose { get; init; }

    public List<ReportLine> Lines(IReadOnlyList<Evidence> facts)
    {
        if (facts.Count == 0)
            return [];
        int timeWidth = facts.Max(fact => Wording.When(fact.At).Length);
        int nodeWidth = facts.Max(fact => NameOf(fact).Length);
        List<ReportLine> lines = [];
        HashSet<(SourceLine?, SourceLine?)> named = [];
        foreach (var fact in Diagnosis.InOrderOfTime(facts))
        {
            bool isLead = fact == _lead;
            string head = $"{(isLead ? '>' : ' ')} {Wording.When(fact.At).PadLeft(timeWidth)}  ";
            if (fact.Node.Length > 0)
                head += $"{NameOf(fact).PadRight(nodeWidth + (2 * fact.Depth))}  ";
            string number = IsVerbose ? $" (event {fact.Event.Id})" : "";
            string sentence = TraceText.Plain(fact.Text + fact.Sequel);
            lines.Add(new ReportLine(head, sentence + number, isLead ? LineStyle.Lead : LineStyle.Plain));
            string indent = new(' ', head.Length);
            lines.AddRange(fact.Lines.Select(text => new ReportLine(indent, TraceText.Plain(text))));
            bool isNewLine = named.Add((fact.Source, fact.Outer));
            if (isNewLine || fact.IsBlankTurn || IsQuoted(fact) || isLead)
                lines.AddRange(CodeOf(fact).Select(text => new ReportLine(indent, TraceText.Plain(text), LineStyle.Code)));
        }

        return lines;
    }

    // The line of a whole turn only shows which method has run.
    private bool IsQuoted(Evidence fact) => IsVerbose || (!fact.IsOfTurn && (fact == _first || fact.IsCited));

    private IEnumerable<string> CodeOf(Evidence fact)
    {
        if (code.LineOf(fact) is not { } line)
            yield break;
        yield return code.Place(line);
        if (IsQuoted(fact) && code.Quote(line) is { } quote)
            yield return $"| {quote}";
        SourceLine?[] callers = [IsVerbose ? fact.Caller : null, fact.Outer];
        foreach (var caller in callers.OfType<SourceLine>().Except([line]))
            yield return $"called from {code.Place(caller)}";
    }

    private string NameOf(Evidence fact) => diagnosis.Scene.Words.Name(fact.Node);
}
