using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The text of a page, from which sections, folds, tables and sentences can be cut. All other lines stay as they are.</summary>
/// <remarks>A <i>fold</i> is a <c>&lt;details&gt;</c> block. The page is a list of lines, and a range of them excludes its end.</remarks>
internal sealed partial class MarkdownText
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;
    private const int Timeout = 60_000;

    private readonly List<Line> _lines = [];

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

    /// <summary>Removes certain rows of tables, and certain items of lists with all that is nested in them.</summary>
    /// <remarks>The later items of a numbered list get lower numbers, so that no gap shows the removal.</remarks>
    /// <param name="isUnwanted">Gets a row, or the first paragraph of an item.</param>
    public void RemoveEntries(Func<string, bool> isUnwanted)
    {
        _lines.RemoveAll(line => !line.IsCode && line.Text.StartsWith('|') && isUnwanted(line.Text));
        foreach (var (begin, end) in Paragraphs().Where(paragraph => Item().IsMatch(_lines[paragraph.Begin].Text)).Reverse())
        {
            if (!isUnwanted(TextOf(begin, end))) continue;
            LowerNumbersAfter(begin);
            Remove(begin, EndOfItem(begin));
        }
    }

    /// <summary>Removes certain lines of code blocks, and each class that loses all its members.</summary>
    public void RemoveCode(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => (line.IsCode || line.IsIndented) && isUnwanted(line.Text)) is >= 0 and var at)
        {
            // A class with one member takes four lines of a code block: its header, "{", the member and "}".
            bool isOnlyMember = _lines[..at] is [.., { IsCode: true }, _, { Text: "{" }] && _lines.ElementAtOrDefault(at + 1)?.Text == "}";
            if (isOnlyMember) RemoveClass(at - 2, at + 2);
            else _lines.RemoveAt(at);
        }
    }

    /// <summary>Removes each <c>&lt;details&gt;</c> block, and the sentence with a colon that leads to it.</summary>
    /// <param name="isKept">Whether a heading inside a block must stay.</param>
    public void RemoveFolds(Func<string, bool> isKept)
    {
        while (_lines.FindIndex(line => line.FoldTags.Any(IsOpening)) is >= 0 and var begin)
        {
            var (end, after) = EndOfFold(begin);
            var kept = KeptOfFold(_lines[begin..end], after, isKept);
            Remove(begin, end);
            int gap = Math.Min(begin, _lines.Count);
            if (kept.Count == 0) RemoveLeadIn(gap);
            else _lines.InsertRange(gap, kept.SelectMany(text => (Line[])[new(text), new("")]));
        }
    }

    /// <summary>Removes certain sentences. An item of a list that begins with such a sentence is removed as a whole.</summary>
    /// <remarks>A sentence stays if the next one begins with a word such as "It", or if it has only one half of a pair of
    /// parentheses.</remarks>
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

    public override string ToString() => string.Join('\n', _lines.Select(line => line.Text)).TrimEnd('\n');

    private static string Without(string paragraph, Func<string, bool> isUnwanted)
    {
        // The pieces are sentences and the spaces between them, in turn.
        string[] pieces = SentenceEnd().Split(paragraph);
        string kept = "";
        // The last line break since the last kept sentence. It outlasts removed sentences, so that no two lines are joined.
        string? lineBreak = null;
        for (int i = 0; i < pieces.Length; i += 2)
        {
            string sentence = pieces[i];
            string space = i > 0 ? pieces[i - 1] : "";
            if (space.Contains('\n')) lineBreak = space;
            bool hasLoneBracket = sentence.Count('(') != sentence.Count(')');
            bool isReferredTo = i + 2 < pieces.Length && Pronoun().IsMatch(pieces[i + 2]);
            if (isUnwanted(sentence) && !hasLoneBracket && !isReferredTo) continue;
            kept = kept.Length == 0 ? sentence : kept + (lineBreak ?? space) + sentence;
            lineBreak = null;
        }

        return kept;
    }

    // The text before the opening tag, the headings that must stay, and the text after the closing tag.
    private static List<string> KeptOfFold(List<Line> fold, string after, Func<string, bool> isKept)
    {
        string before = fold[0].Text[..fold[0].FoldTags.First(IsOpening).Index];
        var headings = fold.Where(line => line.Level > 0 && isKept(line.Text)).Select(line => line.Text);
        return [.. headings.Prepend(before.TrimEnd()).Append(after.TrimStart()).Where(text => text.Length > 0)];
    }

    // Also returns the rest of the fold's last line, where another fold may begin. Folds can be nested. One that is never closed ends with
    // the page.
    private (int End, string After) EndOfFold(int begin)
    {
        int depth = 0;
        for (int at = begin; at < _lines.Count; at++)
        {
            foreach (var tag in _lines[at].FoldTags)
            {
                if (IsOpening(tag)) depth++;
                else if (depth > 1) depth--;
                else if (depth == 1) return (at + 1, _lines[at].Text[(tag.Index + tag.Length)..]);
            }
        }

        return (_lines.Count, "");
    }

    private static bool IsOpening(Match tag) => tag.Groups["opening"].Success;

    // Removes a sentence such as "Here are some hints:" from the paragraph right above a removed fold.
    private void RemoveLeadIn(int gap)
    {
        if (Paragraphs().LastOrDefault(paragraph => paragraph.End <= gap) is not { End: > 0 } above) return;
        if (_lines[above.End..gap].TrueForAll(line => line.IsBlank))
            Change(above, text => Without(text, sentence => sentence.EndsWith(':')));
    }

    // A section ends at the next heading that is not below its own.
    private int EndOf(int heading) =>
        _lines.FindIndex(heading + 1, line => line.Level > 0 && line.Level <= _lines[heading].Level) is >= 0 and var next
            ? next
            : _lines.Count;

    // An item has its first paragraph, and the later lines that are indented further. Blank lines at its end don't belong to it.
    private int EndOfItem(int item)
    {
        int end = EndOfParagraph(item);
        for (int at = end; at < _lines.Count && (_lines[at].IsBlank || _lines[at].Indent > _lines[item].Indent); at++)
        {
            if (!_lines[at].IsBlank) end = at + 1;
        }

        return end;
    }

    private void LowerNumbersAfter(int item)
    {
        if (_lines[item].Number is not { } number) return;
        for (int at = NextItem(item); at >= 0 && _lines[at].Number == number + 1; at = NextItem(at), number++)
        {
            string text = _lines[at].Text;
            _lines[at] = new Line($"{text[.._lines[at].Indent]}{number}{text[text.IndexOf('.', StringComparison.Ordinal)..]}");
        }

        int NextItem(int previous) => _lines.FindIndex(EndOfItem(previous), line => !line.IsBlank);
    }

    private int EndOfParagraph(int begin) =>
        begin + 1 + _lines.Skip(begin + 1).TakeWhile(line => line.IsProse && !Item().IsMatch(line.Text)).Count();

    private string TextOf(int begin, int end) => string.Join('\n', _lines[begin..end].Select(line => line.Text));

    // Each item of a list counts as a paragraph. An indented line can continue one, but not begin it.
    private IEnumerable<(int Begin, int End)> Paragraphs()
    {
        for (int begin = 0; begin < _lines.Count; begin++)
        {
            if (!_lines[begin].IsProse || _lines[begin].IsIndented) continue;
            int end = EndOfParagraph(begin);
            yield return (begin, end);
            begin = end - 1;
        }
    }

    private void Change((int Begin, int End) paragraph, Func<string, string> change)
    {
        var (begin, end) = paragraph;
        string changed = change(TextOf(begin, end));
        if (changed.Length == 0)
        {
            Remove(begin, end);
            return;
        }

        _lines.RemoveRange(begin, end - begin);
        _lines.InsertRange(begin, changed.Split('\n').Select(text => new Line(text)));
    }

    // An empty line above the class goes with it.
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

    // The line that opens or closes a code block, such as ```csharp or ~~~.
    [GeneratedRegex(@"^\s*(?<mark>```+(?!.*`)|~~~+)", Options, Timeout)]
    private static partial Regex Fence();

    [GeneratedRegex("""<a (id|name)="(?<id>[^"]+)">""", Options, Timeout)]
    private static partial Regex Anchor();

    // A tag after a backtick is quoted code, and no fold.
    [GeneratedRegex(@"(?<!`)((?<opening><details\b[^>]*>)|</details>)", Options | RegexOptions.IgnoreCase, Timeout)]
    private static partial Regex FoldTag();

    // The mark of a list's item: "- ", "* " or "1. ".
    [GeneratedRegex(@"^ *([-*]|[0-9]+\.) +", Options, Timeout)]
    private static partial Regex Item();

    // The space in "ends. Next" or "ends.) `Next`", but not in "e.g. this", nor after the "1." that begins an item.
    [GeneratedRegex(@"(?<=[.!?][)*]*)(?<!^ *[0-9]+\.)(?<space>\s+)(?=[A-Z\[(`*<])", Options, Timeout)]
    private static partial Regex SentenceEnd();

    [GeneratedRegex(@"^(Its?|They|Their|That|This|These)\b", Options, Timeout)]
    private static partial Regex Pronoun();

    // A row of a table, a comment, or a tag of a fold.
    [GeneratedRegex(@"^\s*(\||<!--|</?(details|summary)\b)", Options, Timeout)]
    private static partial Regex Markup();

    private sealed record Line(string Text, bool IsCode = false)
    {
        public bool IsBlank => !IsCode && string.IsNullOrWhiteSpace(Text);

        public bool IsIndented => Text.StartsWith("    ", StringComparison.Ordinal);

        public int Indent => Text.Length - Text.TrimStart().Length;

        // The number of an item such as "3. Text"; null for any other line.
        public int? Number => !IsCode && int.TryParse(Item().Match(Text).Value.Trim(' ', '.'), out int number) ? number : null;

        public bool IsProse => !IsCode && !IsBlank && Level == 0 && !Markup().IsMatch(Text);

        // The level of a heading; 0 for any other line.
        public int Level => !IsCode && Text.TrimStart('#') is [' ', ..] title ? Text.Length - title.Length : 0;

        public IEnumerable<Match> FoldTags => IsCode ? [] : FoldTag().Matches(Text);
    }
}
