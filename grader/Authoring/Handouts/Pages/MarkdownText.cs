using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The text of a page, from which sections, folds, tables and sentences can be cut. All other lines stay as they are.</summary>
internal sealed partial class MarkdownText
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;
    private const int Timeout = 60_000;

    private readonly List<Line> _lines = [];

    /// <summary>Reads a text.</summary>
    public MarkdownText(string text)
    {
        string? fence = null;
        foreach (string line in text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
        {
            string mark = Fence().Match(line).Groups["mark"].Value;
            _lines.Add(new Line(line, IsCode: fence is not null || mark.Length > 0));
            if (fence is null) fence = mark.Length > 0 ? mark : null;
            else if (line.Trim().StartsWith(fence, StringComparison.Ordinal) && line.Trim() == mark) fence = null;
        }
    }

    /// <summary>The headings, with their marks.</summary>
    public IEnumerable<string> Headings => _lines.Where(line => line.Level > 0).Select(line => line.Text);

    /// <summary>The headings that have no text and no subsection.</summary>
    public IEnumerable<string> EmptyHeadings => _lines.Index()
        .Where(line => line.Item.Level > 0 && _lines[(line.Index + 1)..EndOf(line.Index)].TrueForAll(below => below.IsBlank))
        .Select(line => line.Item.Text);

    /// <summary>The anchors of the headings, and those of <c>&lt;a id="..."&gt;</c>.</summary>
    public IEnumerable<string> Anchors => Headings.Select(Handout.AnchorOf).OfType<string>()
        .Concat(_lines.Where(line => !line.IsCode).SelectMany(line => Anchor().Matches(line.Text)).Select(one => one.Groups["id"].Value));

    /// <summary>Removes the sections with certain headings, including their subsections.</summary>
    public void RemoveSections(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => line.Level > 0 && isUnwanted(line.Text)) is >= 0 and var begin) Remove(begin, EndOf(begin));
    }

    /// <summary>Removes the tables that follow certain lines, including these lines.</summary>
    public void RemoveTables(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => !line.IsCode && isUnwanted(line.Text)) is >= 0 and var begin)
            Remove(begin, begin + 1 + _lines.Skip(begin + 1).TakeWhile(line => line.Text.StartsWith('|')).Count());
    }

    /// <summary>Removes certain lines of code blocks, and each class that loses all its members.</summary>
    public void RemoveCode(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => (line.IsCode || line.IsIndented) && isUnwanted(line.Text)) is >= 0 and var at)
        {
            bool isOnlyMember = _lines[..at] is [.., { IsCode: true }, _, { Text: "{" }] && _lines.ElementAtOrDefault(at + 1)?.Text == "}";
            if (isOnlyMember) RemoveClass(at - 2, at + 2);
            else _lines.RemoveAt(at);
        }
    }

    /// <summary>Removes each <c>&lt;details&gt;</c> block, and the sentence with a colon that leads to it.</summary>
    /// <param name="isKept">Whether a heading inside a block must stay.</param>
    public void RemoveFolds(Func<string, bool> isKept)
    {
        while (_lines.FindIndex(line => line.Count(FoldBegin()) > 0) is >= 0 and var begin)
        {
            int end = begin, depth = 0;
            do depth += _lines[end].Count(FoldBegin()) - _lines[end].Count(FoldEnd());
            while (++end < _lines.Count && depth > 0);
            string before = _lines[begin].Text[..FoldBegin().Match(_lines[begin].Text).Index];
            string after = depth > 0 ? "" : FoldEnd().Split(_lines[end - 1].Text)[^1];
            var kept = _lines[begin..end].Where(line => line.Level > 0 && isKept(line.Text)).Select(line => line.Text)
                .Prepend(before.TrimEnd()).Append(after.TrimStart()).Where(text => text.Length > 0).ToList();
            Remove(begin, end);
            _lines.InsertRange(Math.Min(begin, _lines.Count), kept.SelectMany(text => (Line[])[new(text), new("")]));
            if (kept.Count == 0 && Paragraphs().LastOrDefault(one => one.End <= begin) is { End: > 0 } lead
                && _lines[lead.End..Math.Min(begin, _lines.Count)].TrueForAll(line => line.IsBlank))
                Change(lead, text => Without(text, sentence => sentence.EndsWith(':')));
        }
    }

    /// <summary>Removes certain sentences. An item of a list that begins with such a sentence is removed as a whole.</summary>
    /// <remarks>A sentence stays if the next one refers to it.</remarks>
    public void RemoveSentences(Func<string, bool> isUnwanted) => ChangeParagraphs(text =>
        Item().Match(text) is { Success: true } item && isUnwanted(SentenceEnd().Split(text[item.Length..])[0])
            ? ""
            : Without(text, isUnwanted));

    /// <summary>Changes the text of each paragraph, and of each item of a list. An empty text removes it.</summary>
    public void ChangeParagraphs(Func<string, string> change)
    {
        foreach (var paragraph in Paragraphs().Reverse()) Change(paragraph, change);
    }

    /// <summary>Adds a paragraph below a heading; with null, below the title or at the top.</summary>
    public void Add(string? heading, string paragraph)
    {
        int place = _lines.FindIndex(line => heading is null ? line.Level == 1 : line.Level > 0 && line.Text == heading) + 1;
        var lines = paragraph.Split('\n').Select(text => new Line(text));
        _lines.InsertRange(place, place == 0 ? lines.Append(new Line("")) : lines.Prepend(new Line("")));
    }

    /// <summary>Returns the text.</summary>
    public override string ToString() => string.Join('\n', _lines.Select(line => line.Text)).TrimEnd('\n');

    private static string Without(string paragraph, Func<string, bool> isUnwanted)
    {
        // The pieces are sentences and the spaces between them, in turn.
        string[] pieces = SentenceEnd().Split(paragraph);
        string kept = "", space = " ";
        for (int i = 0; i < pieces.Length; i += 2)
        {
            if (i > 0 && pieces[i - 1].Contains('\n')) space = pieces[i - 1];
            bool isNeeded = pieces[i].Count('(') != pieces[i].Count(')') || (i + 2 < pieces.Length && Pronoun().IsMatch(pieces[i + 2]));
            if (isUnwanted(pieces[i]) && !isNeeded) continue;
            (kept, space) = (kept.Length == 0 ? pieces[i] : kept + (i > 0 && space == " " ? pieces[i - 1] : space) + pieces[i], " ");
        }

        return kept;
    }

    private int EndOf(int heading) =>
        _lines.FindIndex(heading + 1, line => line.Level > 0 && line.Level <= _lines[heading].Level) is >= 0 and var next
            ? next
            : _lines.Count;

    private IEnumerable<(int Begin, int End)> Paragraphs()
    {
        for (int begin = 0; begin < _lines.Count; begin++)
        {
            if (!_lines[begin].IsProse || _lines[begin].IsIndented) continue;
            int more = _lines.Skip(begin + 1).TakeWhile(line => line.IsProse && !Item().IsMatch(line.Text)).Count();
            yield return (begin, begin + 1 + more);
            begin += more;
        }
    }

    private void Change((int Begin, int End) paragraph, Func<string, string> change)
    {
        var (begin, end) = paragraph;
        string changed = change(string.Join('\n', _lines[begin..end].Select(line => line.Text)));
        if (changed.Length == 0)
        {
            Remove(begin, end);
            return;
        }

        _lines.RemoveRange(begin, end - begin);
        _lines.InsertRange(begin, changed.Split('\n').Select(text => new Line(text)));
    }

    private void RemoveClass(int begin, int end)
    {
        int first = _lines[begin - 1].Text.Length == 0 ? begin - 1 : begin;
        _lines.RemoveRange(first, end - first);
    }

    // Only one of the two blank lines around the removed ones stays.
    private void Remove(int begin, int end)
    {
        bool isBetweenBlanks = begin > 0 && _lines[begin - 1].IsBlank && end < _lines.Count && _lines[end].IsBlank;
        _lines.RemoveRange(begin, end - begin + (isBetweenBlanks ? 1 : 0));
    }

    [GeneratedRegex(@"^\s*(?<mark>```+(?!.*`)|~~~+)", Options, Timeout)]
    private static partial Regex Fence();

    [GeneratedRegex("""<a (id|name)="(?<id>[^"]+)">""", Options, Timeout)]
    private static partial Regex Anchor();

    [GeneratedRegex(@"(?<!`)<details\b[^>]*>", Options | RegexOptions.IgnoreCase, Timeout)]
    private static partial Regex FoldBegin();

    [GeneratedRegex("(?<!`)</details>", Options | RegexOptions.IgnoreCase, Timeout)]
    private static partial Regex FoldEnd();

    [GeneratedRegex(@"^ *([-*]|[0-9]+\.) +", Options, Timeout)]
    private static partial Regex Item();

    [GeneratedRegex(@"(?<=[.!?][)*]*)(?<!^ *[0-9]+\.)(?<space>\s+)(?=[A-Z\[(`*<])", Options, Timeout)]
    private static partial Regex SentenceEnd();

    [GeneratedRegex(@"^(Its?|They|Their|That|This|These)\b", Options, Timeout)]
    private static partial Regex Pronoun();

    [GeneratedRegex(@"^\s*(\||<!--|</?(details|summary)\b)", Options, Timeout)]
    private static partial Regex Markup();

    private sealed record Line(string Text, bool IsCode = false)
    {
        public bool IsBlank => !IsCode && string.IsNullOrWhiteSpace(Text);

        public bool IsIndented => Text.StartsWith("    ", StringComparison.Ordinal);

        public bool IsProse => !IsCode && !IsBlank && Level == 0 && !Markup().IsMatch(Text);

        // The level of a heading; 0 for any other line.
        public int Level => !IsCode && Text.TrimStart('#') is [' ', ..] title ? Text.Length - title.Length : 0;

        public int Count(Regex tag) => IsCode ? 0 : tag.Count(Text);
    }
}
