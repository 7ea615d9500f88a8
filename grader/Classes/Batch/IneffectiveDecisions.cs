using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds the manual corrections in <c>decisions.csv</c> that have no effect, so that the instructor doesn't rely on a correction
/// that was never applied.</summary>
/// <remarks>
/// <para>Each row names some student work. It then gives the work's authors, or its submission time, or says 'counts' or 'ignore'. By the
/// time this class runs, the rows have been applied to the <i>download</i>, the class's work as exported from the learning platform. This
/// class only inspects the outcome. So if you change how rows are applied, mirror that here, or the warnings will be wrong.</para>
/// <para><see cref="UnknownNames"/> finds names that no download has ever had, such as 'anna' for 'ana'. These normally stop the grading,
/// because Ana might otherwise keep a late penalty that the instructor has forgiven.</para>
/// <para><see cref="Warnings"/> finds rows that may just have been overtaken by events, such as a newer upload. The first match
/// decides:</para>
/// <code>
/// The row names                                   Warning
/// the subject of an open question                 yes, unless the question is being asked again
/// an upload that a newer one has replaced         no
/// a downloaded upload by hash (lab.zip~3f2a91c)   for 'ignore'
/// a commit (ana~3f2a91c)                          for 'ignore'
/// work that this run grades (ana, lab.zip)        for 'ignore', or if its time or authors were not used
/// work that another run with --shard grades       no
/// other work in the download                      unless it says 'ignore'
/// anything else                                   unless it ignores or assigns a submission of an earlier download
/// </code>
/// <para><c>MatchingTests</c> expects some of these warnings, and <c>NewDownloadTests</c> checks against false alarms.</para>
/// </remarks>
/// <param name="stored">The work that earlier runs have recorded; null only in tests.</param>
/// <param name="rows">The submissions that this run grades (not the rows of the file).</param>
/// <param name="questions">The grader's open questions, which the instructor answers by adding rows.</param>
internal sealed class IneffectiveDecisions(
    ClassImport import, WorkArchive? stored, IReadOnlyList<GradedSubmission> rows, IReadOnlyList<OpenQuestion> questions)
{
    /// <summary>Returns a sentence for each row that has no effect, with the reason.</summary>
    public IEnumerable<string> Warnings() =>
        from decision in import.Settings.Decisions.All
        let problem = ProblemOf(decision)
        where problem is not null
        select $"{decision.Place} {problem}.";

    /// <summary>Returns an error message for each row with an unknown name.</summary>
    /// <remarks>A row that says 'ignore' is an error only if another name was probably meant.</remarks>
    public IEnumerable<string> UnknownNames() =>
        from decision in import.Settings.Decisions.All
        where !IsKnown(decision)
        let intended = GuessIntendedName(decision.Submission)
        where !decision.Ignores || intended is not null
        let fix = intended is null ? $"write a name from {MatchingTable.FileName}, or delete the row" : $"write '{PlainText.Line(intended)}' if you mean that, or delete the row"
        select $"{decision.Place}: no submission or version is called '{PlainText.Line(decision.Submission)}'; {fix}";

    // Despite its name, Decision.Submission may also be the name of an upload, a folder or a commit.
    private static bool RefersTo(Decision decision, IEnumerable<string> names) => names.Any(name => name.Trim() == decision.Submission);

    // Whether the name means anything, now or in an earlier run. A row with a known name can still have no effect.
    private bool IsKnown(Decision decision) =>
        RefersTo(decision, NamesInDownload()) || RefersToUploadByHash(decision) || RefersToCommit(decision)
        || RefersTo(decision, questions.SelectMany(question => question.DecisionRowNames)) || RefersToReplacedUpload(decision)
        || RefersTo(decision, stored?.NamesOfAll() ?? []);

    // If the name identifies a student, returns that student's submission. Otherwise returns a similarly spelled name, or null.
    private string? GuessIntendedName(string name)
    {
        var student = import.Settings.Roster.Index.Find(Person.FromNameOrId(name)).Candidates is [var only] ? only : null;
        var ofStudent = import.Submissions
            .FirstOrDefault(one => import.Authorship.StudentsOf(one).Any(author => author.Login == student?.Login));
        return ofStudent?.Name ?? Spelling.FindNearest(name, [.. NamesInDownload()]);
    }

    // The names of all submissions, files and folders (such as lab.zip/old) in the download, whether or not they are graded.
    private IEnumerable<string> NamesInDownload() => import.Listing.Submissions.Concat(import.Submissions)
        .SelectMany(submission => submission.Names.Concat(submission.Labels))
        .Concat(import.Listing.LeftOut.Select(leftOut => leftOut.Name))
        .Concat(import.Listing.IgnoredNames);

    // Says why a row has no effect, or returns null if the row is fine.
    private string? ProblemOf(Decision decision)
    {
        // If a question about this name is still open, the row has failed to answer it. But don't blame the row if the question is being
        // asked again (IsRepeated), for example because of newer work, and so needs a new row.
        if (questions.FirstOrDefault(question => RefersTo(decision, question.DecisionRowNames)) is { } open)
            return open.IsRepeated ? null : $"doesn't answer the question about {PlainText.Line(decision.Submission)}; {open.Fix}";

        // A replaced upload is restored from the results folder, so a row can still choose it, ignore it or set its time.
        if (RefersToReplacedUpload(decision))
            return null;

        if (RefersToUploadByHash(decision))
            return decision.Ignores ? "has no effect while the download has this attempt; write 'ignore' beside its file" : null;

        if (RefersToCommit(decision))
            return decision.Ignores ? "has no effect: a commit can't be ignored; write 'counts' beside another one" : null;

        return rows.FirstOrDefault(one => RefersTo(decision, one.Submission.Names)) is { } graded
            ? ProblemWithGraded(decision, graded.Submission)
            : ProblemWithUngraded(decision);
    }

    private bool RefersToReplacedUpload(Decision decision) => RefersTo(decision, rows.SelectMany(one => one.Replaced));

    // Whether the row has a name such as lab.zip~3f2a91c for an upload (an attempt) that is still in the download.
    private bool RefersToUploadByHash(Decision decision) =>
        RefersTo(decision, import.Submissions.SelectMany(submission => submission.Versions).Select(version => version.LabelWithHash));

    // Whether the row has a name such as ana~3f2a91c that was matched with a commit of that submission's Git clone.
    private bool RefersToCommit(Decision decision) => import.Submissions
        .Where(submission => decision.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal))
        .SelectMany(submission => submission.Versions)
        .Any(version => version.Git?.Value.Commits?.Decisions.Contains(decision) == true);

    private string? ProblemWithGraded(Decision decision, ClassSubmission submission)
    {
        // An ignored version normally disappears from the submission's names. This name is still there, so nothing else was left to grade.
        if (decision.Ignores)
            return $"has no effect: no other version is left; to leave out the submission, write 'ignore' beside {submission.Name}";

        // A time was used if some version that may count carries it. For example, if the rows for ana and lab.zip give one upload different
        // times, OfUpload returns only the time that won. A time is also in use if it went to an upload that has since been replaced, in
        // which case OfReplaced has it.
        var usedTimes = submission.Candidates
            .SelectMany(version => new[] { TimeOverride.OfUpload(version), version.OverrideRows.OfReplaced });
        bool isTimeUnused = decision.At is not null && !usedTimes.Contains(decision.At);
        // Several rows may name the submission's authors. AboutStudentsOf returns the row that was applied.
        bool areStudentsUnused = decision.NamesStudents
            && import.Settings.Decisions.AboutStudentsOf(submission)?.StudentCell != decision.StudentCell;
        return isTimeUnused || areStudentsUnused ? "has no effect: another line or another version counts" : null;
    }

    // The row names nothing that this run grades. That is fine if another run with --shard grades the work, or if the row is about a
    // submission that only an earlier download had.
    private string? ProblemWithUngraded(Decision decision)
    {
        bool isInAnotherShard = RefersTo(decision, import.Submissions.SelectMany(submission => submission.Names));
        if (isInAnotherShard || stored?.IsAboutRemoved(decision) == true)
            return null;

        string shown = PlainText.Line(decision.Submission);
        if (!RefersTo(decision, NamesInDownload()))
            return $"has no effect: the download has no '{shown}'";

        return decision.Ignores ? null : $"has no effect: {shown} is not graded";
    }
}
