using System.Text;
using Labs.Reporting;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Builds <c>matching.csv</c>, in which the instructor can check that each submission was matched with the right students, and
/// that nothing was lost.</summary>
/// <remarks>
/// <para>The table accounts for both inputs of a class. It has a row for each <i>entry</i> (a file or folder at the top of the download
/// from the learning platform), and for each row of the roster. This class only reports: <see cref="Authorship"/> has already done the
/// matching.</para>
/// </remarks>
internal sealed class MatchingTable
{
    /// <summary>The file's name in the results folder.</summary>
    public const string FileName = ResultsLayout.Matching;

    /// <summary>The <see cref="MatchingRow.Source"/> for an entry of the download.</summary>
    public const string OfDownload = "download";

    /// <summary>The <see cref="MatchingRow.Source"/> for a row of the roster or of the platform's grade file.</summary>
    public const string OfRoster = "roster";

    // In the terminal, a cell that is wider than this overflows its column instead of widening it.
    private const int ColumnWidthMax = 60;

    /// <summary>Builds the rows. The submissions need not have been run yet.</summary>
    public MatchingTable(ClassImport import, IReadOnlyList<GradedSubmission> rows)
    {
        var authorship = import.Authorship;
        // These rows are only templates, which are copied for each of a submission's entries and students.
        var rowsBySubmission = rows.ToDictionary(row => row.Submission.Name, row => RowOfSubmission(row, authorship));
        var submittedEntries = rows
            .SelectMany(row => row.Submission.Entries, (row, entry) => RowOfEntry(entry, row, rowsBySubmission[row.Submission.Name]))
            .Concat(
                // Submissions that are not graded at all, usually because another submission counts for their students.
                from submission in import.Listing.Submissions
                where authorship.Replaced.ContainsKey(submission.Name)
                from entry in submission.Entries
                select new MatchingRow(OfDownload, entry, MatchingOutcome.Replaced) { Note = authorship.Replaced[submission.Name] });
        var leftOutEntries = import.Listing.LeftOut.Select(entry => RowOfLeftOut(OfDownload, entry));
        // A winning claim links a student to the submission whose points the student gets.
        var claims = import.Submissions.SelectMany(authorship.WinningClaimsOf).ToDictionary(claim => claim.Member.Login);
        var questionsByLogin = authorship.StudentsWithoutWork
            .ToDictionary(student => student.Member.Login, student => student.Question);
        var roster = import.Settings.Roster;
        Rows =
        [
            .. submittedEntries.Concat(leftOutEntries).OrderBy(row => row.Item, StringComparer.OrdinalIgnoreCase),
            .. roster.Members.Select(member =>
                RowOfStudent(member) with { Source = OfRoster, Item = member.Place, Students = member.Label }),
            .. roster.LeftOut.Select(row => RowOfLeftOut(OfRoster, row)),
        ];

        // The caller fills in the source and the item. A matched student's row is routine, because the entry's row says the same. A student
        // who is not enrolled usually comes from the platform's grade file, which may cover other classes too.
        MatchingRow RowOfStudent(RosterStudent member) =>
            claims.TryGetValue(member.Login, out var claim)
                ? rowsBySubmission[claim.Submission.Name] with { By = claim.MatchedBy, IsRoutine = true }
            : questionsByLogin.GetValueOrDefault(member.Login) is { } open ? new("", "", MatchingOutcome.Unresolved) { Note = open.Problem }
            : member.Rows().Any(row => row.IsExcused) ? new("", "", MatchingOutcome.Ignored) { Note = GradeState.Excused }
            : member.IsEnrolled ? new("", "", MatchingOutcome.Missing)
            : new("", "", MatchingOutcome.Ignored) { Note = "not on the roster, and without a submission", IsRoutine = true };
    }

    /// <summary>The download's entries sorted by name, followed by the roster's rows.</summary>
    public IReadOnlyList<MatchingRow> Rows { get; }

    /// <summary>Returns the table as a CSV file, with a byte order mark that tells Excel the encoding.</summary>
    /// <param name="facts">Sentences about how the class was read, which come last.</param>
    public byte[] Write(IEnumerable<string> facts)
    {
        string[] header = ["source", "item", "outcome", "submission", "students", "matched_by", "handed_in", "note"];
        var rows = Rows.Select(row =>
            (string[])[row.Source, row.Item, row.OutcomeInWords, row.Submission, row.Students, row.By, row.Time, row.Note])
            .Concat(facts.Select(fact => (string[])["settings", "", "", "", "", "", "", fact]));
        return Encoding.UTF8.GetBytes("\uFEFF" + CsvFile.Write(rows.Prepend(header).Select(row => row.Select(CsvFile.EscapeFormula))));
    }

    /// <summary>Formats the table for the terminal: the rows that are not routine, in aligned columns, and then the count of each
    /// outcome.</summary>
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
            [.. lines[0].Select((_, column) => lines.Select(line => line[column].GetCellWidth()).Where(n => n <= ColumnWidthMax).Max())];
        var totals = Rows.GroupBy(row => row.Source)
            .Select(rows => $"{(rows.Key == OfDownload ? "Entries" : "Rows")}: {CountOutcomes(rows)}.");
        return lines.Select(line => string.Join("  ", line.Zip(widths, Pad)).TrimEnd()).Append("").Append(string.Join(' ', totals));
    }

    private static string Plain(string cell) => PlainText.Line(cell);

    private static string Pad(string cell, int width) => cell + new string(' ', Math.Max(0, width - cell.GetCellWidth()));

    private static string CountOutcomes(IEnumerable<MatchingRow> rows) => string.Join(
        ", ", rows.OrderBy(row => row.Outcome).CountBy(row => row.OutcomeInWords).Select(sum => $"{sum.Value:N0} {sum.Key}"));

    private static MatchingRow RowOfLeftOut(string source, LeftOut item) =>
        new(source, item.Name, item.Outcome)
        {
            Note = item.Reason,
            IsRoutine = item is { IsRoutine: true, Outcome: MatchingOutcome.Ignored },
        };

    // A submission may have several versions, such as repeated uploads, of which one counts. An entry of that version gets the submission's
    // row, 'counted'. Any other entry is shown as replaced, unless the instructor is being asked about one of its versions.
    private static MatchingRow RowOfEntry(string entry, GradedSubmission graded, MatchingRow counted)
    {
        if (graded.CountedVersion.Entries.Contains(entry)) return counted with { Item = entry };
        var versions = graded.Submission.Candidates.Where(version => version.Entries.Contains(entry)).ToList();
        var row = graded.Question is { } question && versions.Exists(version => question.DecisionRowNames.Contains(version.Label))
            ? counted with { Note = "this attempt may count instead" }
            : new MatchingRow(OfDownload, "", MatchingOutcome.Replaced) { Note = $"{graded.CountedVersion.Label} counts" };
        return row with { Item = entry, Time = $"{TimeOverride.OfUpload(versions[0]) ?? versions[0].At}" };
    }

    private static MatchingRow RowOfSubmission(GradedSubmission graded, Authorship authorship)
    {
        var (submission, counted) = (graded.Submission, graded.CountedVersion);
        var claims = authorship.WinningClaimsOf(submission).ToList();
        string?[] notes =
        [
            graded.Question?.Problem,
            // A question about the content already says why the submission can't be opened.
            graded.Question?.Kind == QuestionKind.Content ? null : counted.Refusal,
            counted.IsUnchanged && graded.Question is null ? "the files are unchanged" : null,
            graded.Lateness.Days > 0 ? $"{Count(graded.Lateness.Days, "day")} late" : null,
            counted.Git?.Value.Note,
        ];
        return new MatchingRow(OfDownload, "", graded.Question is null ? MatchingOutcome.Graded : MatchingOutcome.Unresolved)
        {
            Submission = submission.Name,
            // No claim and no question about the author, as in a class without a roster: the submission's name stands for the student.
            Students = claims.Count == 0 && graded.Question?.Kind != QuestionKind.Author
                ? submission.Name
                : string.Join("; ", claims.Select(claim => claim.Member.Label + (claim.Kind == ClaimKind.Teammate ? " as a teammate" : ""))),
            // ClaimKind lists the strongest evidence first.
            By = claims.MinBy(claim => claim.Kind)?.MatchedBy ?? "",
            // Canvas gives no times, but only marks late uploads.
            Time = graded.Lateness.Time?.ToString() ?? counted.IsLate switch { true => "late", false => "on time", null => "" },
            Note = string.Join("; ", notes.OfType<string>()),
        };
    }
}

/// <summary>A row of the <see cref="MatchingTable"/>: what became of one entry of the download, or of one row of the roster.</summary>
/// <param name="Source">The word "download" or "roster".</param>
/// <param name="Item">The entry's name, or the roster row's file and line.</param>
internal sealed record MatchingRow(string Source, string Item, MatchingOutcome Outcome)
{
    /// <summary>The name of the submission's folder in the results; empty if there is none.</summary>
    public string Submission { get; init; } = "";

    /// <summary>The students whom the row concerns, for display; empty if there are none.</summary>
    public string Students { get; init; } = "";

    /// <summary>The evidence that matched the student with the submission, such as "login".</summary>
    public string By { get; init; } = "";

    /// <summary>The submission time, or else the platform's "late" or "on time"; empty if neither is known.</summary>
    public string Time { get; init; } = "";

    /// <summary>The reason for the outcome, or something else to check.</summary>
    public string Note { get; init; } = "";

    /// <summary>Whether the instructor needn't check the row, because it is unremarkable or repeats another row.</summary>
    public bool IsRoutine { get; init; }

    public string OutcomeInWords => Outcome == MatchingOutcome.Missing ? "no submission" : Outcome.ToString().ToLowerInvariant();
}
