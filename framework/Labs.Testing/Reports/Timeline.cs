using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lays out a diagnosis as rows in the order of time. Each row has a time, a node and one fact.</summary>
/// <param name="diagnosis">The diagnosis.</param>
/// <param name="code">The submission's lines.</param>
internal sealed class Timeline(Diagnosis diagnosis, CodeQuote code)
{
    private readonly Evidence? _lead = diagnosis.Lead;

    /// <summary>Returns all evidence, with its events, callers and code.</summary>
    public List<ReportLine> All() =>
        Lines([.. diagnosis.InFull.Select(evidence => new Entry(evidence, Detail.Everything, HasReads: true))]);

    /// <summary>Returns the most relevant evidence that fits into some rows of a small terminal.</summary>
    /// <remarks>The first fact, the essential ones and one line of the student's code are there even if they don't fit.</remarks>
    public List<ReportLine> Within(int rowsMax)
    {
        if ((diagnosis.Cause ?? diagnosis.Shown.FirstOrDefault()) is not { } first)
            return [];
        var shown = Essentials(first);
        foreach (var wanted in Wishes(first))
        {
            int known = shown.FindIndex(entry => entry.Evidence == wanted.Evidence);
            // Only evidence that is shown gets its reads and its code.
            if (known < 0 && (wanted.HasReads || wanted.Detail > Detail.Fact))
                continue;
            List<Entry> longer = [.. shown];
            if (known < 0)
                longer.Add(wanted);
            else
                longer[known] = shown[known].With(wanted);
            if (ReportLine.RowsOf(Lines(longer)) <= rowsMax)
                shown = longer;
        }

        shown.RemoveAll(entry => entry.Evidence != first && entry.IsBlank);
        return Lines(shown);
    }

    private List<Entry> Essentials(Evidence first)
    {
        // A row that the failure cites is the result, and the others are nearer to its cause.
        var withLine = diagnosis.Shown.OrderBy(evidence => evidence != first).ThenBy(evidence => (evidence.Relevance, evidence.IsCited))
            .FirstOrDefault(evidence => code.LineOf(evidence) is not null);
        var essential = diagnosis.Evidence.Where(evidence => evidence == first || evidence == withLine || evidence.IsEssential);
        return [.. essential.Select(evidence => new Entry(evidence, evidence == withLine ? Detail.Place : Detail.Fact))];
    }

    // The order in which the other rows are filled.
    private IEnumerable<Entry> Wishes(Evidence first)
    {
        var important = diagnosis.Evidence.Where(evidence => evidence != first && evidence.Relevance == Relevance.Supporting).ToList();
        var background = diagnosis.Evidence.Where(evidence => evidence != first && evidence.Relevance == Relevance.Background);
        return
        [
            .. important.OrderBy(evidence => !evidence.IsCited).Select(evidence => new Entry(evidence, Detail.Fact)),
            .. important.Prepend(first).Select(evidence => new Entry(evidence, Detail.Fact, HasReads: true)),
            new Entry(first, Detail.Quote),
            .. important.OrderBy(evidence => evidence.IsCited).Select(evidence => new Entry(evidence, Detail.Place)),
            .. background.Select(evidence => new Entry(evidence, Detail.Fact)),
            .. important.Where(evidence => evidence.IsCited).Select(evidence => new Entry(evidence, Detail.Quote)),
        ];
    }

    private List<ReportLine> Lines(List<Entry> entries)
    {
        if (entries.Count == 0)
            return [];
        int timeWidth = entries.Max(entry => Wording.When(entry.Evidence.At).Length);
        int nodeWidth = entries.Max(entry => NameOf(entry.Evidence).Length);
        List<ReportLine> lines = [];
        HashSet<SourceLine?> named = [_lead?.Source];
        foreach (var evidence in Diagnosis.InOrderOfTime(entries.Select(entry => entry.Evidence)))
        {
            var (_, detail, hasReads) = entries.Find(entry => entry.Evidence == evidence)!;
            bool isLead = evidence == _lead;
            if (!isLead && detail != Detail.Everything && named.Contains(evidence.Source))
                detail = Detail.Fact;
            if (detail >= Detail.Place)
                named.Add(evidence.Source);

            string head = $"{(isLead ? '>' : ' ')} {Wording.When(evidence.At).PadLeft(timeWidth)}  ";
            if (evidence.Node.Length > 0)
                head += $"{NameOf(evidence).PadRight(nodeWidth + (2 * evidence.Depth))}  ";
            string number = detail == Detail.Everything ? $" (event {evidence.Event.Id})" : "";
            lines.Add(new ReportLine(head, Safe(evidence.Text + evidence.Sequel) + number, isLead ? LineStyle.Lead : LineStyle.Plain));

            string indent = new(' ', head.Length);
            var told = hasReads ? evidence : evidence with { Reads = null };
            lines.AddRange(told.Lines.Select(text => new ReportLine(indent, Safe(text))));
            lines.AddRange(CodeOf(evidence, detail).Select(text => new ReportLine(indent, TraceText.Plain(text), LineStyle.Code)));
        }

        return lines;
    }

    private IEnumerable<string> CodeOf(Evidence evidence, Detail detail)
    {
        // An exception says nothing without its line.
        bool needsLine = detail > Detail.Fact || evidence.Kind is FactKind.CaughtException or FactKind.StallingException;
        if (!needsLine || code.LineOf(evidence) is not { } line)
            yield break;
        yield return code.Place(line);
        // The line of a whole turn only shows which method has run.
        bool isExact = !evidence.IsOfTurn || detail == Detail.Everything;
        if (detail >= Detail.Quote && isExact && code.Quote(line) is { } quote)
            yield return $"| {quote}";
        if (detail == Detail.Everything && evidence.Caller is { } caller && caller != line)
            yield return $"called from {code.Place(caller)}";
    }

    private static string Safe(string text) => TraceText.Plain(ShortText.WithShortNumbers(text));

    private string NameOf(Evidence evidence) => diagnosis.Scene.Words.Name(evidence.Node);

    private sealed record Entry(Evidence Evidence, Detail Detail, bool HasReads = false)
    {
        public bool IsBlank => Detail == Detail.Fact && (HasReads ? Evidence : Evidence with { Reads = null }).IsBlankTurn;

        public Entry With(Entry wanted) => new(Evidence, wanted.Detail > Detail ? wanted.Detail : Detail, HasReads || wanted.HasReads);
    }

    private enum Detail
    {
        Fact,
        Place,
        Quote,
        Everything,
    }
}
