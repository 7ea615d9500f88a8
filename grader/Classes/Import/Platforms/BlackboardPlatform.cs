using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Reads the authors and submission times from an <i>Assignment File Download</i> of the learning platform Blackboard.</summary>
/// <remarks>
/// <para>All attempts are in one folder. Each attempt has the student's files, and a text file from Blackboard, the <i>receipt</i>:</para>
/// <code>
/// Lab 2_arivera_attempt_2026-10-15-21-10-05_lab.zip
/// Lab 2_arivera_attempt_2026-10-15-21-10-05.txt
/// </code>
/// <para>A name begins with the assignment's title and the user name, which together are called its <i>head</i>: here, 'Lab 2_arivera'.
/// Both may contain underscores, so a single head can't be split reliably, and <see cref="TitleOf"/> looks at the whole download. The
/// receipt adds the student's full name, and the time once more, possibly with a time zone.</para>
/// </remarks>
internal sealed partial record BlackboardPlatform()
    : Platform(Name: "blackboard", Title: "a download from Blackboard", Example: "Lab 2_arivera_attempt_2026-10-15-21-10-05_lab.zip")
{
    // A larger receipt is treated as empty.
    private const int ReceiptBytesMax = 64 * 1024;

    private static readonly string[] AttemptWords = ["attempt", "versuch", "poging", "intento", "tentative", "tentativa", "尝试", "嘗試"];

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var matches = entries.Select(entry => (Entry: entry, EntryName().Match(entry.Name).Groups))
            .Where(name => name.Groups[0].Success).ToList();
        if (matches.Count == 0) yield break;

        // A receipt is a plain file, with no student's file name after the time. A user has one receipt for each attempt, and any of them
        // shows the author. Both tables are keyed by the head.
        var receipts = matches.Where(name => !name.Groups["file"].Success && name.Entry is { IsContainer: false, IsLink: false })
            .ToLookup(name => name.Groups["head"].Value, name => (Time: name.Groups["time"].Value, Lines: FirstLinesOf(name.Entry)));
        var authors = receipts.ToDictionary(ofHead => ofHead.Key, ofHead => AuthorIn(ofHead.First().Lines[0], ofHead.Key));
        string title = TitleOf(
            heads: [.. matches.Select(name => name.Groups["head"].Value).Distinct()],
            titlesFromReceipts: authors.Select(receipt => receipt.Value is var (_, user) ? receipt.Key[..^user.Length] : null),
            settings.Roster);
        foreach (var (entry, parts) in matches)
        {
            string user = parts["head"].Value[title.Length..];
            string author = authors.GetValueOrDefault(parts["head"].Value)?.Name ?? "";
            var receiptLines = receipts[parts["head"].Value]
                .Where(receipt => receipt.Time == parts["time"].Value).SelectMany(receipt => receipt.Lines);
            bool hasFile = parts["file"].Success;
            yield return new Upload(entry, Submission: user, Authors: [new Person(author, [new(IdKind.Login, user)])])
            {
                FileName = hasFile ? parts["file"].Value : null,
                At = Moment.TryParse(parts["time"].Value),
                ReceiptAt = TimeIn(receiptLines),
                NonWorkDescription = hasFile || entry.IsContainer ? null : "Blackboard's receipt",
            };
        }
    }

    /// <inheritdoc/>
    protected override int CountRecognized(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        entries.Count(entry => EntryName().Match(entry.Name) is { Success: true } match && IsTypicalOfBlackboard(match));

    // Whether a name is evidence that the download is from Blackboard. A student's file is evidence if it has the word 'attempt' in one of
    // the languages of AttemptWords. A receipt, whose name ends in '.txt' right after the time, is evidence in any language.
    private static bool IsTypicalOfBlackboard(Match name) => !name.Groups["file"].Success
        ? name.Value.EndsWith(".txt", StringComparison.Ordinal)
        : AttemptWords.Contains(NameText.LettersAndDigits(name.Groups["word"].Value));

    // Returns the assignment's title with its trailing underscore, such as 'Lab 2_', or "" if there is no candidate. The candidates are the
    // prefixes that all heads share and that end in an underscore.
    private static string TitleOf(string[] heads, IEnumerable<string?> titlesFromReceipts, Roster roster)
    {
        string[] titles =
        [
            .. Enumerable.Range(1, heads[0].Length - 1).Select(length => heads[0][..length])
                .Where(title => title.EndsWith('_')
                    && heads.All(head => head.Length > title.Length && head.StartsWith(title, StringComparison.Ordinal))),
        ];

        // A receipt states the user name, so the rest of its head is the title. Without a receipt, take the candidate that leaves the most
        // user names that the roster knows. The sort is stable, so the longest candidate wins a tie.
        return titlesFromReceipts.FirstOrDefault(titles.Contains)
            ?? titles.OrderBy(title => heads.Count(head => roster.Knows(head[title.Length..]))).LastOrDefault()
            ?? "";
    }

    // The first three lines hold the author, the assignment and the time. The rest is skipped, because it has the student's own text.
    private static string[] FirstLinesOf(ClassEntry receipt) =>
        [.. TextDecoder.Decode(receipt.File.Read(ReceiptBytesMax) ?? []).Text.Split('\n').Take(3).Select(line => line.TrimEnd())];

    // Finds the time in a line such as 'Date Submitted: Thursday, October 15, 2026 9:10:05 PM EDT'; null if there is none. The label is in
    // the instructor's language, so each line after the author's is tried, from its first colon on. '：' is the colon in Chinese text.
    private static Moment? TimeIn(IEnumerable<string> receipt) => receipt.Skip(1)
        .Select(line => line.Split([':', '：'], 2)[^1]).Where(text => text.Contains(':'))
        .Select(text => Moment.TryParse(text.Replace(" o'clock", "", StringComparison.Ordinal))).LastOrDefault(at => at is not null);

    // Parses a receipt's first line, such as 'Name: Ana Rivera (arivera)'. Returns null unless the head ends in that user name.
    private static (string Name, string User)? AuthorIn(string line, string head)
    {
        string user = line.EndsWith(')') ? line[(line.LastIndexOf('(') + 1)..^1] : "";
        if (user.Length == 0 || !head.EndsWith($"_{user}", StringComparison.Ordinal)) return null;
        return (line[..^(user.Length + 1)].TrimEnd('(').Split([':', '：'], 2)[^1].Trim(), user);
    }

    // Matches HEAD_WORD_TIME, where WORD is 'attempt' in any language, and TIME looks like '2026-10-15-21-10-05'. What follows is the
    // student's name for the file ('_lab.zip'), just an extension (a receipt's '.txt'), or nothing.
    [GeneratedRegex(
        @"^(?<head>.+?_.+?)_(?<word>[\p{L} ]+)_(?<time>[0-9]{4}(-[0-9]{2}){5})(_(?<file>.+)|\.[a-z0-9.]+)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EntryName();
}
