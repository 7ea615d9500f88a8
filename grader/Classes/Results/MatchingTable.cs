using System.Text;
using Labs.Reporting;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The table that shows where each entry of the download and each row of the roster ends.</summary>
internal sealed class MatchingTable
{
    /// <summary>The file's name in the results.</summary>
    public const string FileName = ResultsLayout.Matching;

    /// <summary>The source of a row about an entry of the download.</summary>
    public const string OfDownload = "download";

    /// <summary>The source of a row about a row of a roster or a grade file.</summary>
    public const string OfRoster = "roster";

    private const int PaddingMax = 60;

    /// <summary>Makes the table.</summary>
    public MatchingTable(ClassImport import, IReadOnlyList<GradedSubmission> rows)
    {
        var authorship = import.Authorship;
        var submissions = rows.ToDictionary(row => row.Submission.Name, row => RowOf(row, authorship));
        var graded = rows.SelectMany(row => row.Submission.Entries, (row, entry) => RowOf(entry, row, submissions[row.Submission.Name]))
            .Concat(
                from submission in import.Listing.Submissions
                where authorship.Replaced.ContainsKey(submission.Name)
                from entry in submission.Entries
                select new MatchingRow(OfDownload, entry, MatchingOutcome.Replaced) { Note = authorship.Replaced[submission.Name] });
        var others = import.Listing.LeftOut.Select(entry => RowOf(OfDownload, entry));
        var claims = import.Submissions.SelectMany(authorship.WinningClaimsOf).ToDictionary(claim => claim.Member.Login);
        var waiting = authorship.StudentsWithoutWork.ToDictionary(one => one.Member.Login, one => one.Question);
        var roster = import.Settings.Roster;
        Rows =
        [
            .. graded.Concat(others).OrderBy(row => row.Item, StringComparer.OrdinalIgnoreCase),
            .. roster.Members.Select(member => FateOf(member) with { Source = OfRoster, Item = member.Place, Students = member.Label }),
            .. roster.LeftOut.Select(row => RowOf(OfRoster, row)),
        ];

        MatchingRow FateOf(RosterStudent member) =>
            claims.TryGetValue(member.Login, out var claim) ? submissions[claim.Submission.Name] with { By = claim.By, IsRoutine = true }
            : waiting.GetValueOrDefault(member.Login) is { } open ? new("", "", MatchingOutcome.Unresolved) { Note = open.Problem }
            : member.Rows().Any(row => row.IsExcused) ? new("", "", MatchingOutcome.Ignored) { Note = GradeState.Excused }
            : member.IsEnrolled ? new("", "", MatchingOutcome.Missing)
            : new("", "", MatchingOutcome.Ignored) { Note = "not on the roster, and without a submission", IsRoutine = true };
    }

    /// <summary>The entries by name, and then the rows of the roster.</summary>
    public IReadOnlyList<MatchingRow> Rows { get; }

    /// <summary>Returns the table as a CSV file, with a byte order mark that tells Excel the encoding.</summary>
    /// <param name="facts">Sentences about how the class was read, which come last.</param>
    public byte[] Write(IEnumerable<string> facts)
    {
        string[] header = ["source", "item", "outcome", "submission", "students", "matched_by", "handed_in", "note"];
        var rows = Rows.Select(row =>
            (string[])[row.Source, row.Item, row.OutcomeInWords, row.Submission, row.Students, row.By, row.Time, row.Note])
            .Concat(facts.Select(fact => (string[])["settings", "", "", "", "", "", "", fact]));
        return Encoding.UTF8.GetBytes("\uFEFF" + CsvFile.Write(rows.Prepend(header).Select(row => row.Select(CsvFile.Plain))));
    }

    /// <summary>Returns the rows that an instructor should check as aligned lines, and a line that counts the outcomes.</summary>
    public IEnumerable<string> Lines()
    {
        string[][] lines =
        [
            ["outcome", "entry or row", "students", "matched by", "handed in", "note"],
            .. from row in Rows
               where !row.IsRoutine
               select Array.ConvertAll([row.OutcomeInWords, row.Item, row.Students, row.By, row.Time, row.Note], Plain),
        ];
        int[] widths =
            [.. lines[0].Select((_, column) => lines.Select(line => line[column].GetCellWidth()).Where(n => n <= PaddingMax).Max())];
        var sums = Rows.GroupBy(row => row.Source).Select(rows => $"{(rows.Key == OfDownload ? "Entries" : "Rows")}: {Sums(rows)}.");
        return lines.Select(line => string.Join("  ", line.Zip(widths, Pad)).TrimEnd()).Append("").Append(string.Join(' ', sums));
    }

    private static string Plain(string cell) => PlainText.Line(cell);

    private static string Pad(string cell, int width) => cell + new string(' ', Math.Max(0, width - cell.GetCellWidth()));

    private static string Sums(IEnumerable<MatchingRow> rows) => string.Join(
        ", ", rows.OrderBy(row => row.Outcome).CountBy(row => row.OutcomeInWords).Select(sum => $"{sum.Value:N0} {sum.Key}"));

    private static MatchingRow RowOf(string source, LeftOut item) =>
        new(source, item.Name, item.Outcome)
        {
            Note = item.Reason,
            IsRoutine = item is { IsRoutine: true, Outcome: MatchingOutcome.Ignored },
        };

    private static MatchingRow RowOf(string entry, GradedSubmission graded, MatchingRow counted)
    {
        if (graded.Counted.Entries.Contains(entry)) return counted with { Item = entry };
        var own = graded.Submission.Candidates.Where(version => version.Entries.Contains(entry)).ToList();
        var row = graded.Question is { } question && own.Exists(version => question.Rows.Contains(version.Label))
            ? counted with { Note = "this attempt may count instead" }
            : new MatchingRow(OfDownload, "", MatchingOutcome.Replaced) { Note = $"{graded.Counted.Label} counts" };
        return row with { Item = entry, Time = $"{own[0].TimeOverride ?? own[0].At}" };
    }

    private static MatchingRow RowOf(GradedSubmission graded, Authorship authorship)
    {
        var (submission, counted) = (graded.Submission, graded.Counted);
        var claims = authorship.WinningClaimsOf(submission).ToList();
        string?[] notes =
        [
            graded.Question?.Problem,
            graded.Question?.Kind == QuestionKind.Content ? null : counted.Refusal,
            counted.IsUnchanged && graded.Question is null ? "the files are unchanged" : null,
            graded.Lateness.Days > 0 ? $"{Count(graded.Lateness.Days, "day")} late" : null,
            counted.Git?.Value.Note,
        ];
        return new MatchingRow(OfDownload, "", graded.Question is null ? MatchingOutcome.Graded : MatchingOutcome.Unresolved)
        {
            Submission = submission.Name,
            Students = claims.Count == 0 && graded.Question?.Kind != QuestionKind.Author
                ? submission.Name
                : string.Join("; ", claims.Select(claim => claim.Member.Label + (claim.Kind == ClaimKind.Teammate ? " as a teammate" : ""))),
            By = claims.MinBy(claim => claim.Kind)?.By ?? "",
            Time = graded.Lateness.Time?.ToString() ?? counted.IsLate switch { true => "late", false => "on time", null => "" },
            Note = string.Join("; ", notes.OfType<string>()),
        };
    }
}

/// <summary>An entry of a download or a row of a roster, and the place in which it ends.</summary>
/// <param name="Source">The word "download" or "roster".</param>
/// <param name="Item">The entry's name, or the row's file and line.</param>
/// <param name="Outcome">The place.</param>
internal sealed record MatchingRow(string Source, string Item, MatchingOutcome Outcome)
{
    /// <summary>The name of the submission's folder in the results; empty if there is none.</summary>
    public string Submission { get; init; } = "";

    /// <summary>The students; empty if there are none.</summary>
    public string Students { get; init; } = "";

    /// <summary>The kind of match, such as "login".</summary>
    public string By { get; init; } = "";

    /// <summary>The time of the submission, or the platform's mark; empty if there is neither.</summary>
    public string Time { get; init; } = "";

    /// <summary>The reason for the outcome, or something else to check.</summary>
    public string Note { get; init; } = "";

    /// <summary>Whether the row says nothing that another row doesn't, or that an instructor needs to check.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>The outcome, in words.</summary>
    public string OutcomeInWords => Outcome == MatchingOutcome.Missing ? "no submission" : Outcome.ToString().ToLowerInvariant();
}
