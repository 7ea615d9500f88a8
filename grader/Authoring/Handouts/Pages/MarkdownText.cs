using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Edits a Markdown page for the students' handout, by cutting out what a course omits, such as a dropped part or the
/// hints.</summary>
/// <remarks>
/// <para>Lines that an edit doesn't touch must stay exactly as they are. So the page is not parsed and printed again. It is kept as a list
/// of lines, and headings, lists and tables are recognized line by line. This covers only a subset of Markdown: for example, a heading must
/// begin with <c>#</c>, and a table row with <c>|</c>.</para>
/// <para>A <i>fold</i> is a collapsible <c>&lt;details&gt;</c> block, in which the pages keep their hints.</para>
/// <para>A range of lines is a pair of indexes: <c>begin</c> is included, and <c>end</c> is not. Every edit shifts the later lines. So a
/// method that makes several edits either works from the bottom up, or searches again from the top after each edit. In the second case, the
/// edit must remove the match, or the loop never ends.</para>
/// </remarks>
internal sealed partial class MarkdownText
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;
    private const int Timeout = 60_000;

    // Only the constructor detects code blocks, so a line that an edit inserts never counts as fenced code.
    private readonly List<Line> _lines = [];

    public MarkdownText(string text)
    {
        // The backticks or tildes that opened the current code block; null outside a block.
        string? fence = null;
        foreach (string line in text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
        {
            string mark = Fence().Match(line).Groups["mark"].Value;
            _lines.Add(new Line(line, IsCode: fence is not null || mark.Length > 0));
            // A block is closed by a line that contains only a fence of the same character, at least as long as the opening fence.
            if (fence is null) fence = mark.Length > 0 ? mark : null;
            else if (line.Trim().StartsWith(fence, StringComparison.Ordinal) && line.Trim() == mark) fence = null;
        }
    }

    /// <summary>The heading lines, including their leading <c>#</c> characters.</summary>
    public IEnumerable<string> Headings => _lines.Where(line => line.Level > 0).Select(line => line.Text);

    /// <summary>The headings that have no text and no subsection.</summary>
    public IEnumerable<string> EmptyHeadings => _lines.Index()
        .Where(line => line.Item.Level > 0 && _lines[(line.Index + 1)..EndOfSection(line.Index)].TrueForAll(below => below.IsBlank))
        .Select(line => line.Item.Text);

    /// <summary>The anchors to which a link can point: those of the headings, and the explicit <c>&lt;a id="..."&gt;</c> tags.</summary>
    public IEnumerable<string> Anchors => Headings.Select(HandoutLinks.AnchorOf).OfType<string>()
        .Concat(_lines.Where(line => !line.IsCode)
            .SelectMany(line => AnchorTag().Matches(line.Text))
            .Select(tag => tag.Groups["id"].Value));

    /// <summary>Removes each section whose heading line is unwanted, including its subsections.</summary>
    public void RemoveSections(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => line.Level > 0 && isUnwanted(line.Text)) is >= 0 and var begin)
            Remove(begin, EndOfSection(begin));
    }

    /// <summary>Removes each unwanted table, together with the marker line directly above it.</summary>
    /// <param name="isUnwanted">Receives each line outside code blocks, and returns true for the marker of an unwanted table, such as
    /// <c>&lt;!-- rules: C --&gt;</c>.</param>
    public void RemoveTables(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => !line.IsCode && isUnwanted(line.Text)) is >= 0 and var begin)
            Remove(begin, begin + 1 + _lines.Skip(begin + 1).TakeWhile(line => line.Text.StartsWith('|')).Count());
    }

    /// <summary>Removes the unwanted table rows and list items. An item is removed with everything that is nested in it.</summary>
    /// <remarks>The later items of a numbered list are renumbered, so that no gap reveals the removal.</remarks>
    /// <param name="isUnwanted">Receives a whole row, or the first paragraph of an item, including its bullet or number.</param>
    public void RemoveEntries(Func<string, bool> isUnwanted)
    {
        _lines.RemoveAll(line => !line.IsCode && line.Text.StartsWith('|') && isUnwanted(line.Text));
        foreach (var (begin, end) in Paragraphs().Where(paragraph => ItemMarker().IsMatch(_lines[paragraph.Begin].Text)).Reverse())
        {
            if (!isUnwanted(TextOf(begin, end))) continue;
            RenumberItemsAfter(begin);
            Remove(begin, EndOfItem(begin));
        }
    }

    /// <summary>Removes the unwanted lines of fenced or indented code. A class that loses its last member is removed, too.</summary>
    public void RemoveCode(Func<string, bool> isUnwanted)
    {
        while (_lines.FindIndex(line => (line.IsCode || line.IsIndented) && isUnwanted(line.Text)) is >= 0 and var at)
        {
            // A class with a single member takes four lines of a fenced block: its header, "{", the member (at index "at") and "}".
            bool isOnlyMember = _lines[..at] is [.., { IsCode: true }, _, { Text: "{" }] && _lines.ElementAtOrDefault(at + 1)?.Text == "}";
            if (isOnlyMember) RemoveClass(at - 2, at + 2);
            else _lines.RemoveAt(at);
        }
    }

    /// <summary>Removes every <c>&lt;details&gt;</c> block.</summary>
    /// <remarks>Text before the opening tag or after the closing tag stays, even on the same line. If nothing stays of a block, a lead-in
    /// such as "Here are some hints:" is removed as well.</remarks>
    /// <param name="isKept">Whether a heading inside a block must stay on the page, for example because links point to it.</param>
    public void RemoveFolds(Func<string, bool> isKept)
    {
        while (_lines.FindIndex(line => line.FoldTags.Any(IsOpening)) is >= 0 and var begin)
        {
            var (end, after) = EndOfFold(begin);
            var kept = RemainsOfFold(_lines[begin..end], after, isKept);
            Remove(begin, end);
            int gap = Math.Min(begin, _lines.Count);
            if (kept.Count == 0) RemoveLeadIn(gap);
            else _lines.InsertRange(gap, kept.SelectMany(text => (Line[])[new(text), new("")]));
        }
    }

    /// <summary>Removes the unwanted sentences from the paragraphs and list items.</summary>
    /// <remarks>
    /// <para>An unwanted sentence stays if removing it would damage the text around it: if the next sentence refers back to it with a word
    /// such as "It", or if its parentheses are unbalanced.</para>
    /// <para>The first sentence of a list item is a special case. If it is unwanted, the item's whole first paragraph is removed.</para>
    /// </remarks>
    public void RemoveSentences(Func<string, bool> isUnwanted) => ChangeParagraphs(text =>
        ItemMarker().Match(text) is { Success: true } item && isUnwanted(SentenceEnd().Split(text[item.Length..])[0])
            ? ""
            : WithoutSentences(text, isUnwanted));

    /// <summary>Rewrites each paragraph and each list item. If the function returns an empty string, the paragraph is removed.</summary>
    public void ChangeParagraphs(Func<string, string> change)
    {
        foreach (var paragraph in Paragraphs().Reverse()) ChangeParagraph(paragraph, change);
    }

    /// <summary>Inserts a paragraph directly below a heading.</summary>
    /// <param name="heading">The whole heading line; null for the page's title. If the page has no such heading, the paragraph goes to the
    /// top.</param>
    public void Add(string? heading, string paragraph)
    {
        int place = _lines.FindIndex(line => heading is null ? line.Level == 1 : line.Level > 0 && line.Text == heading) + 1;
        var lines = paragraph.Split('\n').Select(text => new Line(text));
        _lines.InsertRange(place, place == 0 ? lines.Append(new Line("")) : lines.Prepend(new Line("")));
    }

    public override string ToString() => string.Join('\n', _lines.Select(line => line.Text)).TrimEnd('\n');

    // Removes the unwanted sentences, but keeps those that the text around them needs.
    private static string WithoutSentences(string paragraph, Func<string, bool> isUnwanted)
    {
        // The regex captures the separator, so even indexes hold sentences, and odd indexes hold the white space between them.
        string[] pieces = SentenceEnd().Split(paragraph);
        string kept = "";
        // Removing a sentence must not join two lines. So this remembers the latest separator with a line break, and the next kept sentence
        // uses it in place of its own separator.
        string? lineBreak = null;
        for (int i = 0; i < pieces.Length; i += 2)
        {
            string sentence = pieces[i];
            string space = i > 0 ? pieces[i - 1] : "";
            if (space.Contains('\n')) lineBreak = space;
            bool hasUnbalancedParentheses = sentence.Count('(') != sentence.Count(')');
            bool isReferredTo = i + 2 < pieces.Length && Pronoun().IsMatch(pieces[i + 2]);
            if (isUnwanted(sentence) && !hasUnbalancedParentheses && !isReferredTo) continue;
            kept = kept.Length == 0 ? sentence : kept + (lineBreak ?? space) + sentence;
            lineBreak = null;
        }

        return kept;
    }

    // Returns what remains of a removed fold: the text before the opening tag on its line, the headings that must stay, and the text after
    // the closing tag.
    private static List<string> RemainsOfFold(List<Line> fold, string after, Func<string, bool> isKept)
    {
        string before = fold[0].Text[..fold[0].FoldTags.First(IsOpening).Index];
        var headings = fold.Where(line => line.Level > 0 && isKept(line.Text)).Select(line => line.Text);
        return [.. headings.Prepend(before.TrimEnd()).Append(after.TrimStart()).Where(text => text.Length > 0)];
    }

    // Finds the end of the fold that opens in line "begin". Folds can be nested, and a fold that is never closed ends with the page. A
    // closing tag before the first opening tag is ignored. "After" is the rest of the line behind the closing tag, which may open another
    // fold.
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

    // Removes a sentence such as "Here are some hints:" from the paragraph right above line "gap", where a fold has been removed.
    private void RemoveLeadIn(int gap)
    {
        // If no paragraph precedes the gap, LastOrDefault returns (0, 0).
        if (Paragraphs().LastOrDefault(paragraph => paragraph.End <= gap) is not { End: > 0 } above) return;
        if (_lines[above.End..gap].TrueForAll(line => line.IsBlank))
            ChangeParagraph(above, text => WithoutSentences(text, sentence => sentence.EndsWith(':')));
    }

    // A section ends at the next heading of the same or an outer level.
    private int EndOfSection(int heading) =>
        _lines.FindIndex(heading + 1, line => line.Level > 0 && line.Level <= _lines[heading].Level) is >= 0 and var next
            ? next
            : _lines.Count;

    // A list item consists of its first paragraph and the following lines that are indented further, without trailing blank lines.
    private int EndOfItem(int item)
    {
        int end = EndOfParagraph(item);
        for (int at = end; at < _lines.Count && (_lines[at].IsBlank || _lines[at].Indent > _lines[item].Indent); at++)
        {
            if (!_lines[at].IsBlank) end = at + 1;
        }

        return end;
    }

    // Closes the gap that removing a numbered item will leave, by decrementing the numbers that continue its sequence.
    private void RenumberItemsAfter(int item)
    {
        // "number" is the free number: first that of the removed item, and then that of the item that was just renumbered.
        if (_lines[item].Number is not { } number) return;
        for (int at = NextItem(item); at >= 0 && _lines[at].Number == number + 1; at = NextItem(at), number++)
        {
            string text = _lines[at].Text;
            _lines[at] = new Line($"{text[.._lines[at].Indent]}{number}{text[text.IndexOf('.', StringComparison.Ordinal)..]}");
        }

        int NextItem(int previous) => _lines.FindIndex(EndOfItem(previous), line => !line.IsBlank);
    }

    private int EndOfParagraph(int begin) =>
        begin + 1 + _lines.Skip(begin + 1).TakeWhile(line => line.IsProse && !ItemMarker().IsMatch(line.Text)).Count();

    private string TextOf(int begin, int end) => string.Join('\n', _lines[begin..end].Select(line => line.Text));

    // Lists the line ranges of the paragraphs. Each list item starts a new paragraph. A line that is indented by four or more spaces may be
    // code, so it can continue a paragraph, but not start one.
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

    private void ChangeParagraph((int Begin, int End) paragraph, Func<string, string> change)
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

    // Removes the lines of a class from a code block, and the line above the class if that line is empty.
    private void RemoveClass(int begin, int end)
    {
        int first = _lines[begin - 1].Text.Length == 0 ? begin - 1 : begin;
        _lines.RemoveRange(first, end - first);
    }

    // Removes a range of lines. If that would leave two blank lines in a row, one of them is removed as well.
    private void Remove(int begin, int end)
    {
        bool isBetweenBlanks = begin > 0 && _lines[begin - 1].IsBlank && end < _lines.Count && _lines[end].IsBlank;
        _lines.RemoveRange(begin, end - begin + (isBetweenBlanks ? 1 : 0));
    }

    // The line that opens or closes a code block, such as ```csharp or ~~~. Backticks that are followed by more backticks later in the line
    // are inline code, and not a fence.
    [GeneratedRegex(@"^\s*(?<mark>```+(?!.*`)|~~~+)", Options, Timeout)]
    private static partial Regex Fence();

    [GeneratedRegex("""<a (id|name)="(?<id>[^"]+)">""", Options, Timeout)]
    private static partial Regex AnchorTag();

    // An opening or closing tag of a fold. A tag directly after a backtick is only quoted as inline code, and is skipped.
    [GeneratedRegex(@"(?<!`)((?<opening><details\b[^>]*>)|</details>)", Options | RegexOptions.IgnoreCase, Timeout)]
    private static partial Regex FoldTag();

    // The bullet or number that starts a list item: "- ", "* " or "1. ".
    [GeneratedRegex(@"^ *([-*]|[0-9]+\.) +", Options, Timeout)]
    private static partial Regex ItemMarker();

    // The white space between two sentences, as in "ends. Next" or "ends.) `Next`". The conditions are:
    // - before it comes ".", "!" or "?", perhaps followed by ")" or by the "*" that closes emphasis;
    // - that period is not the one in the "1." that starts a list item;
    // - after it comes a capital letter or opening punctuation, which rules out "e.g. this".
    [GeneratedRegex(@"(?<=[.!?][)*]*)(?<!^ *[0-9]+\.)(?<space>\s+)(?=[A-Z\[(`*<])", Options, Timeout)]
    private static partial Regex SentenceEnd();

    // A first word with which a sentence probably refers to the previous sentence.
    [GeneratedRegex(@"^(Its?|They|Their|That|This|These)\b", Options, Timeout)]
    private static partial Regex Pronoun();

    // The start of a line that is not prose: a table row, an HTML comment, or a <details> or <summary> tag.
    [GeneratedRegex(@"^\s*(\||<!--|</?(details|summary)\b)", Options, Timeout)]
    private static partial Regex NonProseStart();

    // IsCode is true for the lines of a fenced block, including the fences. Indented code is recognized separately, by IsIndented.
    private sealed record Line(string Text, bool IsCode = false)
    {
        public bool IsBlank => !IsCode && string.IsNullOrWhiteSpace(Text);

        public bool IsIndented => Text.StartsWith("    ", StringComparison.Ordinal);

        public int Indent => Text.Length - Text.TrimStart().Length;

        // The number of an item such as "3. Text"; null for any other line.
        public int? Number => !IsCode && int.TryParse(ItemMarker().Match(Text).Value.Trim(' ', '.'), out int number) ? number : null;

        public bool IsProse => !IsCode && !IsBlank && Level == 0 && !NonProseStart().IsMatch(Text);

        // The level of a heading, which is its number of leading # characters; 0 for any other line.
        public int Level => !IsCode && Text.TrimStart('#') is [' ', ..] title ? Text.Length - title.Length : 0;

        public IEnumerable<Match> FoldTags => IsCode ? [] : FoldTag().Matches(Text);
    }
}
