using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Shows the instructor how a class was read and what will cost points, and asks for the decisions that are needed.</summary>
/// <param name="import">The class.</param>
/// <param name="rules">The course's rules.</param>
/// <param name="rows">The submissions, with or without results.</param>
internal sealed class ImportReport(ClassImport import, CourseRules rules, IReadOnlyList<GradedSubmission> rows)
{
    private const int CasesMax = 20;

    /// <summary>The table of all entries and rows.</summary>
    public MatchingTable Table => field ??= new(import, rows);

    /// <summary>All that the instructor must decide.</summary>
    public IReadOnlyList<OpenQuestion> Questions { get; } = rules.Questions(rows);

    /// <summary>Sentences that name the platform, the encodings, the columns, the time zone and the deadline.</summary>
    public IEnumerable<string> Facts =>
        import.Facts().Append($"Times without a zone are in {rules.ZoneInWords}.").Concat(rules.Deadline is null ? [] : [$"{rules.Deadline}"]);

    /// <summary>Lists what the instructor should check, apart from the unresolved cases, one sentence each.</summary>
    public IEnumerable<string> Warnings() =>
    [
        .. import.Warnings(),
        .. rows.Where(row => row.Counted.Git?.Value.Note is not null)
            .GroupBy(row => row.Counted.Git!.Value.Note, row => row.Submission.Name)
            .Select(same => $"{NameList.Of(same)}: {same.Key}"),
        .. NameList.Note(
            "These source files are not graded",
            rows.Where(row => row.Hold is null).SelectMany(row => row.Counted.Ignored, (row, file) => $"{row.Submission.Name}/{file}")),
        .. NameList.Note(
            "Extensions",
            from row in rules.Deadline is null ? [] : rows
            from author in row.Authors
            where author.Extensions.Count > 0
            select $"{author.Name} has one {string.Join(" and one ", author.Extensions)}"),
        .. NameList.Note("Late", rows.Where(row => row.DaysLate > 0).Select(row =>
            $"{NamesOf(row)} by {Count(row.DaysLate, "day")}{(row.Submission.Candidates.Any(one => one.Age > row.Counted.Age) ? ", with an earlier attempt" : "")}")),
    ];

    /// <summary>Names the submissions that will count as on time because their time is unknown, in at most one sentence.</summary>
    public IEnumerable<string> WithoutTime() => rules.WithoutTime(rows);

    /// <summary>Lists the unresolved cases, and what to do about them.</summary>
    /// <param name="folder">The folder for the results; null if there is none.</param>
    public IEnumerable<string> Cases(string? folder)
    {
        if (Questions.Count == 0) return [];
        return
        [
            $"{Count(Questions.Count, "case")} {(Questions.Count == 1 ? "is" : "are")} unresolved, so these points count for no student:",
            .. Questions.Take(CasesMax).GroupBy(one => one.Fix)
                .SelectMany(same => same.Select(one => $"  {one.Problem}.").Append($"    To decide, {same.Key}.")),
            .. Questions.Skip(CasesMax).Take(1).Select(_ => $"  And {Questions.Count - CasesMax:N0} more."),
            .. rules.PossibleAuthors(rows),
            folder is null
                ? $"With --out DIR, that folder gets the file {Decisions.FileName}, with a row for each decision."
                : $"Decisions go into the column 'student' of {Path.Combine(folder, Decisions.FileName)}. Then repeat the command, with --resume if it has graded.",
        ];
    }

    /// <summary>Writes the table, and adds the open questions to the file of decisions.</summary>
    public void Write(ResultsFolder results)
    {
        OutputFile.CreateFolder(results.Folder);
        var files = new DirectoryInfo(results.Folder).EnumerateFileSystemInfos();
        if (!results.HasBatch && files.Any(file => !file.Name.StartsWith('.') && !ResultsLayout.IsReserved(file.Name)))
            throw new InputException($"{results.Folder} contains other files; name an empty folder for the results");
        results.Write(MatchingTable.FileName, Table.Write(Facts));
        // The instructor may have edited the file during the grading.
        if (Decisions.Read(results.Folder).With(Questions.SelectMany(one => one.Rows, (one, row) => (row, one.Problem))) is { } decisions)
            results.Write(Decisions.FileName, decisions);
    }

    private static string NamesOf(GradedSubmission row) =>
        string.Join(" and ", row.Authors.Select(author => author.Name).DefaultIfEmpty(row.Submission.Name));
}
