using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Blackboard's <i>Assignment File Download</i>: the files and the receipt of each attempt, all in one folder.</summary>
internal sealed partial record BlackboardPlatform()
    : Platform("blackboard", "a download from Blackboard", "Lab 2_arivera_attempt_2026-10-15-21-10-05_lab.zip")
{
    private const int ReceiptBytesMax = 64 * 1024;

    private static readonly string[] AttemptWords = ["attempt", "versuch", "poging", "intento", "tentative", "tentativa", "尝试", "嘗試"];

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var names = entries.Select(entry => (Entry: entry, Form().Match(entry.Name).Groups)).Where(name => name.Groups[0].Success).ToList();
        if (names.Count == 0) yield break;
        var receipts = names.Where(name => !name.Groups["file"].Success && name.Entry is { IsContainer: false, IsLink: false })
            .ToLookup(name => name.Groups["head"].Value, name => (Time: name.Groups["time"].Value, Lines: LinesOf(name.Entry)));
        var authors = receipts.ToDictionary(own => own.Key, own => AuthorIn(own.First().Lines[0], own.Key));
        string title = TitleOf(
            [.. names.Select(name => name.Groups["head"].Value).Distinct()],
            authors.Select(receipt => receipt.Value is var (_, user) ? receipt.Key[..^user.Length] : null),
            settings.Roster);
        foreach (var (entry, parts) in names)
        {
            string user = parts["head"].Value[title.Length..];
            string author = authors.GetValueOrDefault(parts["head"].Value)?.Name ?? "";
            var receipt = receipts[parts["head"].Value].Where(one => one.Time == parts["time"].Value).SelectMany(one => one.Lines);
            bool hasFile = parts["file"].Success;
            yield return new Upload(entry, user, [new Person(author, [new(IdKind.Login, user)])])
            {
                FileName = hasFile ? parts["file"].Value : null,
                At = Moment.TryParse(parts["time"].Value),
                ReceiptAt = TimeIn(receipt),
                Aside = hasFile || entry.IsContainer ? null : "Blackboard's receipt",
            };
        }
    }

    /// <inheritdoc/>
    protected override int Evidence(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        entries.Count(entry => Form().Match(entry.Name) is { Success: true } match && IsTypical(match));

    // Blackboard translates the word 'attempt'. A receipt shows that it is from Blackboard in any language.
    private static bool IsTypical(Match name) => !name.Groups["file"].Success
        ? name.Value.EndsWith(".txt", StringComparison.Ordinal)
        : AttemptWords.Contains(Names.Letters(name.Groups["word"].Value));

    // Both the assignment's title and a user name may have underscores. All names begin with the same title.
    private static string TitleOf(string[] heads, IEnumerable<string?> fromReceipts, Roster roster)
    {
        string[] titles =
        [
            .. Enumerable.Range(1, heads[0].Length - 1).Select(length => heads[0][..length])
                .Where(title => title.EndsWith('_')
                    && heads.All(head => head.Length > title.Length && head.StartsWith(title, StringComparison.Ordinal))),
        ];

        // Without a receipt, the title that leaves the most known users wins, and then the longest.
        return fromReceipts.FirstOrDefault(titles.Contains)
            ?? titles.OrderBy(title => heads.Count(head => roster.Knows(head[title.Length..]))).LastOrDefault()
            ?? "";
    }

    // The first lines have the author, the assignment and the time. The student's own text comes later.
    private static string[] LinesOf(ClassEntry receipt) =>
        [.. TextDecoder.Decode(receipt.File.Read(ReceiptBytesMax) ?? []).Text.Split('\n').Take(3).Select(line => line.TrimEnd())];

    // The line is 'Date Submitted: Thursday, October 15, 2026 9:10:05 PM EDT', in the instructor's language.
    private static Moment? TimeIn(IEnumerable<string> receipt) => receipt.Skip(1)
        .Select(line => line.Split([':', '：'], 2)[^1]).Where(text => text.Contains(':'))
        .Select(text => Moment.TryParse(text.Replace(" o'clock", "", StringComparison.Ordinal))).LastOrDefault(at => at is not null);

    // A receipt begins with a line such as 'Name: Ana Rivera (arivera)'.
    private static (string Name, string User)? AuthorIn(string line, string head)
    {
        string user = line.EndsWith(')') ? line[(line.LastIndexOf('(') + 1)..^1] : "";
        if (user.Length == 0 || !head.EndsWith($"_{user}", StringComparison.Ordinal)) return null;
        return (line[..^(user.Length + 1)].TrimEnd('(').Split([':', '：'], 2)[^1].Trim(), user);
    }

    // The head is TITLE_USER, such as 'Lab 2_arivera'. A receipt's name ends in '.txt' after the time, and a file's in '_lab.zip'.
    [GeneratedRegex(
        @"^(?<head>.+?_.+?)_(?<word>[\p{L} ]+)_(?<time>[0-9]{4}(-[0-9]{2}){5})(_(?<file>.+)|\.[a-z0-9.]+)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
