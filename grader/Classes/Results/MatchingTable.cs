using System.Text;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Builds <c>matching.csv</c>, in which the instructor can check that each submission was matched with the right students, and
/// that nothing was lost.</summary>
/// <remarks>
/// <para>A class has two inputs: the download of all submissions from the learning platform, and the roster. The table has a row for each
/// <i>entry</i> (a file or folder at the top of the download), and for each row of the roster. A submission may consist of several entries,
/// such as a student's repeated uploads.</para>
/// <para>This class only reports, and changes no score. <see cref="Authorship"/> has already done the matching: a student's <i>winning
/// claim</i> names the submission whose points the student gets, and the evidence for that.</para>
/// </remarks>
internal sealed class MatchingTable
{
    /// <summary>The file's name in the results folder.</summary>
    public const string FileName = ResultsLayout.Matching;

    /// <summary>The <see cref="MatchingRow.Source"/> for an entry of the download.</summary>
    public const string OfDownload = "download";

    /// <summary>The <see cref="MatchingRow.Source"/> for a row of the roster or of the platform's grade file.</summary>
    public const string OfRoster = "roster";

    private readonly Roster _roster;

    /// <summary>Builds the rows. The submissions need not have been run yet.</summary>
    public MatchingTable(ClassImport import, IReadOnlyList<GradedSubmission> rows)
    {
        var authorship = import.Authorship;
        // One row for each submission, as a template that is copied for each of its entries and students.
        var rowsBySubmission = rows.ToDictionary(row => row.Submission.Name, row => RowOfSubmission(row, authorship));
        var submittedEntries = rows
            .SelectMany(row => row.Submission.Entries, (row, entry) => RowOfEntry(entry, row, rowsBySubmission[row.Submission.Name]))
            .Concat(
                // Replaced has the submissions that are not graded at all, each with the reason, usually that another submission counts.
                from submission in import.Listing.Submissions
                where authorship.Replaced.ContainsKey(submission.Name)
                from entry in submission.Entries
                select new MatchingRow(OfDownload, entry, MatchingOutcome.Replaced)
                {
                    Note = authorship.Replaced[submission.Name],
                    BriefNote = authorship.Replaced[submission.Name],
                });
        // LeftOut has what the import has skipped, such as hidden files.
        var leftOutEntries = import.Listing.LeftOut.Select(entry => RowOfLeftOut(OfDownload, entry));
        var claims = import.Submissions.SelectMany(authorship.WinningClaimsOf).ToDictionary(claim => claim.Member.Login);
        var questionsByLogin = authorship.StudentsWithoutWork
            .ToDictionary(student => student.Member.Login, student => student.Question);
        _roster = import.Settings.Roster;
        Rows =
        [
            .. submittedEntries.Concat(leftOutEntries).OrderBy(row => row.Item, StringComparer.OrdinalIgnoreCase),
            .. _roster.Members.Select(member =>
                RowOfStudent(member) with { Source = OfRoster, Item = member.Place, Students = [member.Label], Teammates = [] }),
            .. _roster.LeftOut.Select(row => RowOfLeftOut(OfRoster, row)),
        ];

        // The caller fills in the source and the item, which are empty here. The cases are, in order:
        // 1. The student has a submission. The row is routine, because the entry's row says the same.
        // 2. No submission counts for the student, but the instructor is being asked about that.
        // 3. The student is excused from the lab.
        // 4. The student is on the roster, and has handed in nothing.
        // 5. The student is only in the platform's table of grades, which may cover other classes too.
        MatchingRow RowOfStudent(RosterStudent member) =>
            claims.TryGetValue(member.Login, out var claim)
                ? rowsBySubmission[claim.Submission.Name] with { By = claim.MatchedBy, IsRoutine = true }
            : questionsByLogin.GetValueOrDefault(member.Login) is { } open ? new("", "", MatchingOutcome.Unresolved) { Note = open.Problem }
            : member.Rows().Any(row => row.IsExcused)
                ? new("", "", MatchingOutcome.Ignored) { Note = GradeState.Excused, BriefNote = GradeState.Excused }
            : member.IsEnrolled ? new("", "", MatchingOutcome.Missing)
            : new("", "", MatchingOutcome.Ignored) { Note = "not on the roster, and without a submission", IsRoutine = true };
    }

    /// <summary>The download's entries sorted by name, followed by the roster's rows.</summary>
    public IReadOnlyList<MatchingRow> Rows { get; }

    /// <summary>Returns the table as a CSV file, with a byte order mark that tells Excel the encoding.</summary>
    /// <param name="facts">Sentences about how the inputs were read. They become the last rows, with the source "settings".</param>
    public byte[] Write(IEnumerable<string> facts)
    {
        string[] header = ["source", "item", "outcome", "submission", "students", "matched_by", "handed_in", "note"];
        var rows = Rows.Select(row =>
            (string[])[row.Source, row.Item, row.OutcomeInWords, row.Submission, row.AllStudents, row.By, row.Time, row.Note])
            .Concat(RowsOfUnreadText())
            .Concat(facts.Select(fact => (string[])["settings", "", "", "", "", "", "", fact]));
        return Encoding.UTF8.GetBytes("\uFEFF" + CsvFile.Write(rows.Prepend(header).Select(row => row.Select(CsvFile.EscapeFormula))));
    }

    // The checklist only counts some of this text. The unread columns of one line of the roster share a row.
    private IEnumerable<string[]> RowsOfUnreadText() =>
        from row in _roster.Unread.SelectMany(part => part.Rows)
        group row.Entries by (row.Place, Students: string.Join("; ", row.Students.Select(student => student.Label))) into line
        select (string[])["unread", line.Key.Place, "", "", line.Key.Students, "", "", UnreadEntry.Join(line.SelectMany(cells => cells))];

    private static MatchingRow RowOfLeftOut(string source, LeftOut item) =>
        new(source, item.Name, item.Outcome)
        {
            Note = item.ReasonAndCells,
            // Anything that is not routine has a warning of its own.
            BriefNote = item.IsRoutine ? item.Reason : "",
            IsRoutine = item is { IsRoutine: true, Outcome: MatchingOutcome.Ignored },
        };

    // A submission may have several versions, such as repeated uploads, of which one counts. There are three cases:
    // - The entry belongs to the version that counts. It gets the submission's row, 'counted'.
    // - An open question or the trials may still choose one of the entry's versions. The entry gets that row, with a note and its own time.
    // - Any other entry is shown as replaced.
    private static MatchingRow RowOfEntry(string entry, GradedSubmission graded, MatchingRow counted)
    {
        if (graded.CountedVersion.Entries.Contains(entry)) return counted with { Item = entry };
        var versions = graded.Submission.Candidates.Where(version => version.Entries.Contains(entry)).ToList();
        bool mayCount = graded.IsChoiceOpen
            || (graded.Question is { } question && versions.Exists(version => question.DecisionRowNames.Contains(version.Label)));
        string note = mayCount ? "this attempt may count instead" : $"{graded.CountedVersion.Label} counts";
        // A time that the instructor has entered for the upload takes precedence over the download's time.
        return (mayCount ? counted : new MatchingRow(OfDownload, "", MatchingOutcome.Replaced)) with
        {
            Item = entry,
            Time = $"{TimeOverride.OfUpload(versions[0]) ?? versions[0].At}",
            Note = note,
            BriefItem = null,
            BriefTime = "",
            BriefNote = note,
        };
    }

    private static MatchingRow RowOfSubmission(GradedSubmission graded, Authorship authorship)
    {
        var (submission, counted) = (graded.Submission, graded.CountedVersion);
        var claims = authorship.WinningClaimsOf(submission).ToList();
        string?[] aboutFiles =
        [
            // The Refusal says why the sources can't be read. A question about the content already says that.
            graded.Question?.Kind == QuestionKind.Content ? null : counted.Refusal,
            // Unchanged files are still the starter code.
            counted.IsUnchanged && graded.Question is null ? "the files are unchanged" : null,
        ];
        string?[] notes =
        [
            // The Question is what the instructor must decide before the points count.
            graded.Question?.Problem,
            .. aboutFiles,
            graded.Lateness.Days > 0 ? $"{Count(graded.Lateness.Days, "day")} late" : null,
            // For a Git clone, a remark about work that is not graded, or about an unknown time.
            counted.Git?.Value.Note,
        ];
        // Canvas gives no times, but only marks late uploads.
        string mark = counted.IsLate switch { true => "late", false => "on time", null => "" };
        return new MatchingRow(OfDownload, "", graded.Question is null ? MatchingOutcome.Graded : MatchingOutcome.Unresolved)
        {
            Submission = submission.Name,
            // If there is no claim and the author is not in question, as in a class without a roster, show the submission's name.
            Students = claims.Count == 0 && graded.Question?.Kind != QuestionKind.Author
                ? [submission.Name]
                : [.. claims.Select(claim => claim.Member.Label)],
            Teammates = [.. claims.Where(claim => claim.Kind == ClaimKind.Teammate).Select(claim => claim.Member.Label)],
            // ClaimKind lists the strongest evidence first.
            By = claims.MinBy(claim => claim.Kind)?.MatchedBy ?? "",
            Time = graded.Lateness.Time?.ToString() ?? mark,
            Note = string.Join("; ", notes.OfType<string>()),
            BriefItem = submission.Name,
            BriefTime = graded.Lateness.InBrief() ?? mark,
            BriefNote = string.Join("; ", aboutFiles.OfType<string>()),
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
    public IReadOnlyList<string> Students { get; init; } = [];

    /// <summary>Those of the <see cref="Students"/> who get the points only through their team.</summary>
    public IReadOnlyList<string> Teammates { get; init; } = [];

    public string AllStudents =>
        string.Join("; ", Students.Select(student => student + (Teammates.Contains(student) ? " as a teammate" : "")));

    /// <summary>The evidence that matched the student with the submission, such as "login".</summary>
    public string By { get; init; } = "";

    /// <summary>The submission time, or else the platform's "late" or "on time"; empty if neither is known.</summary>
    public string Time { get; init; } = "";

    /// <summary>The reason for the outcome, or something else to check.</summary>
    public string Note { get; init; } = "";

    /// <summary>The submission's name, if it can stand for the entry in a terminal; otherwise null.</summary>
    public string? BriefItem { get; init; }

    /// <summary>The time or the lateness in a few words, for a terminal.</summary>
    public string BriefTime { get; init; } = "";

    /// <summary>What the <see cref="Note"/> says beyond the warnings and questions of a dry run.</summary>
    public string BriefNote { get; init; } = "";

    /// <summary>Whether the instructor needn't check the row, because it is unremarkable or repeats another row.</summary>
    public bool IsRoutine { get; init; }

    public string OutcomeInWords => Outcome == MatchingOutcome.Missing ? "no submission" : Outcome.ToString().ToLowerInvariant();
}
