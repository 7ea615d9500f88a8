using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Shows the instructor how a class was read, and asks for the decisions that are needed.</summary>
internal sealed class ImportReport(ClassImport import, CourseRules rules, IReadOnlyList<GradedSubmission> rows)
{
    private const int CasesMax = 20;

    private const string OneAttempt = "Gradescope exports only each student's active attempt, so --attempts best can't see the others. "
        + "To count another one, activate it in Gradescope, and export again.";

    /// <summary>The table of all entries and rows.</summary>
    public MatchingTable Table => field ??= new(import, rows);

    /// <summary>All that the instructor must decide.</summary>
    public IReadOnlyList<OpenQuestion> Questions { get; } = rules.Questions(rows);

    /// <summary>Sentences that name the platform, the encodings and the columns, and the deadline with its time zone.</summary>
    public IEnumerable<string> Facts => rules.Deadline is { } deadline
        ? import.Facts().Append($"Times without a zone are in {ZoneOf(deadline)}.").Append($"{deadline}")
        : import.Facts();

    /// <summary>Lists what the instructor should check, apart from the unresolved cases, one sentence each.</summary>
    public IEnumerable<string> Warnings() =>
    [
        .. import.Warnings(),
        .. rules.Attempts == AttemptPolicy.Best && import.Listing.Platform is GradescopePlatform ? (string[])[OneAttempt] : [],
        .. rows.Where(row => row.Counted.Git?.Value.Note is not null)
            .GroupBy(row => row.Counted.Git!.Value.Note, row => row.Submission.Name)
            .Select(same => $"{NameList.Of(same)}: {same.Key}"),
        .. from decision in import.Settings.Decisions.All
           let fault = FaultOf(decision)
           where fault is not null
           select $"{decision.Place} {fault}.",
    ];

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
            folder is null
                ? $"With --out DIR, that folder gets the files {Decisions.FileName} and {ResultsLayout.Adjustments}, for your answers."
                : $"{Decisions.FileName} and {ResultsLayout.Adjustments} are in {folder}. After you have answered, repeat the command, and add --resume unless this was a dry run.",
        ];
    }

    /// <summary>Says which of the unresolved cases the grading has settled, in one sentence; none if it has settled none.</summary>
    public IEnumerable<string> SettledBy(IReadOnlyList<GradedSubmission> graded)
    {
        var open = rows.Where(row => row.Hold is not null).Select(row => row.Submission.Name);
        var settled = graded.Where(row => row is { Hold: null, Result: not null }).Select(row => row.Submission.Name);
        return NameList.Note(
            "These cases need no answer after all, because the results show that it would change no score", open.Intersect(settled));
    }

    /// <summary>Writes the table and the records of the times and versions, and adds the open questions to the decisions.</summary>
    public void Write(ResultsFolder results)
    {
        OutputFile.CreateFolder(results.Folder);
        var files = new DirectoryInfo(results.Folder).EnumerateFileSystemInfos();
        bool hasOthers = files.Any(file => !file.Name.StartsWith('.') && !ResultsLayout.IsReserved(file.Name));
        if (!results.HasBatch && (hasOthers || results.Layout.HasUnlistedCopies))
            throw new InputException($"{results.Folder} contains other files; name an empty folder for the results");
        // The instructor may have edited the file during the grading.
        var decisions = Decisions.ReadToCompare(results.Folder);
        results.Write(ResultsLayout.Versions, rules.Seen.With(import.Listing.Submissions, decisions));
        results.Write(MatchingTable.FileName, Table.Write(Facts));
        if (rules.KnownTimes.With(rows) is { } times) results.Write(ResultsLayout.Times, times);
        if (rules.Stored is { } stored) results.Write(ResultsLayout.Attempts, stored.Log.With(rows, rules.MaxScore));
        if (!File.Exists(ResultsLayout.Find(results.Folder, ResultsLayout.Adjustments)))
            results.Write(ResultsLayout.Adjustments, AdjustmentFile.Empty);
        var aboutLateDays = rows.SelectMany(row => row.Grades).Select(grade => grade.OpenLateDays?.Question).OfType<OpenQuestion>();
        if (decisions.With(Questions.Concat(aboutLateDays)) is { } changed) results.Write(Decisions.FileName, changed);
    }

    private static string ZoneOf(Deadline deadline) => $"{deadline.Zone.Id}, from "
        + (deadline.Due.Zone is null ? "this machine; a zone in --deadline gives the same points on all machines" : "the deadline");

    private bool IsAboutCommit(Decision decision) => import.Submissions
        .Where(submission => decision.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal))
        .SelectMany(submission => submission.Versions)
        .Any(version => version.Git?.Value.Commits?.Has(decision) == true);

    // Null if the decision does what it says.
    private string? FaultOf(Decision decision)
    {
        string name = decision.Submission, shown = PlainText.Line(name);
        if (Questions.FirstOrDefault(question => question.Rows.Any(Is)) is { } open)
            return open.IsRepeated ? null : $"doesn't answer the question about {shown}; {open.Fix}";
        if (rows.Any(one => one.Replaced.Any(Is))) return null;
        if (import.Submissions.Any(one => one.Versions.Any(version => Is(version.LastingName))))
            return decision.Ignores ? "has no effect while the download has this attempt; write 'ignore' beside its file" : null;
        if (IsAboutCommit(decision))
            return decision.Ignores ? "has no effect: a commit can't be ignored; write 'counts' beside another one" : null;
        if (rows.FirstOrDefault(one => one.Submission.Names.Any(Is)) is not { } row)
        {
            // Another share may grade it.
            if (import.Submissions.Any(one => one.Names.Any(Is))) return null;
            if (decision.Ignores && rules.Stored?.NamesOfRemoved().Any(Is) == true) return null;
            bool isKnown = import.Listing.Submissions.SelectMany(one => one.Names.Concat(one.Labels))
                .Concat(import.Listing.LeftOut.Select(one => one.Name)).Concat(import.Listing.IgnoredNames).Any(Is);
            return !isKnown ? $"has no effect: the download has no '{shown}'" : decision.Ignores ? null : $"has no effect: {shown} is not graded";
        }

        if (decision.Ignores) return $"has no effect: no other version is left; to leave out the submission, write 'ignore' beside {row.Submission.Name}";
        var times = row.Submission.Candidates.SelectMany(version => new[] { version.DecidedAt, version.TimeOfReplaced });
        bool isOverruled = (decision.At is not null && !times.Contains(decision.At))
            || (decision.NamesStudents && import.Settings.Decisions.Of(row.Submission)?.Students != decision.Students);
        return isOverruled ? "has no effect: another line or another version counts" : null;

        bool Is(string other) => other.Trim() == name;
    }
}
