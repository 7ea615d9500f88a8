using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds the rows of <c>decisions.csv</c> that have no effect, so that the instructor doesn't rely on a decision that was never
/// applied.</summary>
/// <remarks>
/// <para>The instructor answers the grader's questions in that file, and each row becomes a <see cref="Decision"/>. The column
/// <c>submission</c> names some work: a submission (<c>ana</c>), an upload (<c>lab.zip</c>), an upload with particular sources
/// (<c>lab.zip~3f2a91c</c>), or a commit (<c>ana~3f2a91c</c>). Uploads and commits are the submission's <i>versions</i>. <c>student</c> has
/// the authors, or 'counts' to choose that version, or 'ignore'. <c>submitted</c> (<c>At</c>) overrides the submission time.</para>
/// <para>This class applies no decision. It infers their effect from what the import of the <i>download</i>, the class's work as exported
/// from the learning platform, has made of them.</para>
/// <para>A name that no download has ever had normally stops the batch (<see cref="UnknownNames"/>). It is probably a typo or a login, and
/// the student would keep a penalty that the instructor has forgiven. Any other row may just have been overtaken by events, such as a newer
/// upload, and gets only a warning.</para>
/// </remarks>
/// <param name="stored">The work that earlier runs have recorded; null only in tests.</param>
/// <param name="rows">The submissions that this run grades (not the rows of the file).</param>
/// <param name="questions">The questions that are still open. Their <c>DecisionRowNames</c> are the names that need an answer.</param>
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

    private static bool NamesAnyOf(Decision decision, IEnumerable<string> names) => names.Any(name => name.Trim() == decision.Submission);

    private bool IsKnown(Decision decision) =>
        NamesAnyOf(decision, NamesInDownload()) || NamesDownloadedAttemptByHash(decision) || NamesCommit(decision)
        || NamesAnyOf(decision, questions.SelectMany(question => question.DecisionRowNames)) || NamesReplacedUpload(decision)
        || NamesAnyOf(decision, stored?.NamesOfAll() ?? []);

    // If the name identifies a student, returns that student's submission. Otherwise returns a similarly spelled name, or null.
    private string? GuessIntendedName(string name)
    {
        var student = import.Settings.Roster.Index.Find(Person.FromNameOrId(name)).Candidates is [var only] ? only : null;
        var ofStudent = import.Submissions
            .FirstOrDefault(one => import.Authorship.StudentsOf(one).Any(author => author.Login == student?.Login));
        return ofStudent?.Name ?? Spelling.FindNearest(name, [.. NamesInDownload()]);
    }

    // All names in the current download, including those of work that is left out or ignored. Listing has all that was found, and
    // import.Submissions only what is to be graded. Labels name single versions, as in lab.zip/old.
    private IEnumerable<string> NamesInDownload() => import.Listing.Submissions.Concat(import.Submissions)
        .SelectMany(submission => submission.Names.Concat(submission.Labels))
        .Concat(import.Listing.LeftOut.Select(leftOut => leftOut.Name))
        .Concat(import.Listing.IgnoredNames);

    // Says why a row has no effect, or returns null if the row is fine. A name may fit several of these cases, and the first one decides.
    private string? ProblemOf(Decision decision)
    {
        // If a question about this name is still open, the row has failed to answer it. But don't blame the row if the question is being
        // asked again (IsRepeated), for example because of newer work, and so needs a new row.
        if (questions.FirstOrDefault(question => NamesAnyOf(decision, question.DecisionRowNames)) is { } open)
            return open.IsRepeated ? null : $"doesn't answer the question about {PlainText.Line(decision.Submission)}; {open.Fix}";

        if (NamesReplacedUpload(decision))
            return null;

        if (NamesDownloadedAttemptByHash(decision))
            return decision.Ignores ? "has no effect while the download has this attempt; write 'ignore' beside its file" : null;

        if (NamesCommit(decision))
            return decision.Ignores ? "has no effect: a commit can't be ignored; write 'counts' beside another one" : null;

        return rows.FirstOrDefault(one => NamesAnyOf(decision, one.Submission.Names)) is { } graded
            ? ProblemWithGraded(decision, graded.Submission)
            : ProblemWithUngraded(decision);
    }

    // Whether the row names an upload that an earlier run saw, but that is no longer in the download.
    private bool NamesReplacedUpload(Decision decision) => NamesAnyOf(decision, rows.SelectMany(one => one.Replaced));

    // Whether the row has a name such as lab.zip~3f2a91c for an upload (an attempt) that is still in the download.
    private bool NamesDownloadedAttemptByHash(Decision decision) =>
        NamesAnyOf(decision, import.Submissions.SelectMany(submission => submission.Versions).Select(version => version.LabelWithHash));

    // Whether the row has a name such as ana~3f2a91c that was matched with a commit of that submission's Git clone.
    private bool NamesCommit(Decision decision) => import.Submissions
        .Where(submission => decision.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal))
        .SelectMany(submission => submission.Versions)
        .Any(version => version.Git?.Value.Commits?.Decisions.Contains(decision) == true);

    private string? ProblemWithGraded(Decision decision, ClassSubmission submission)
    {
        // An ignored version normally disappears from the submission's names. This name is still there, so nothing else was left to grade.
        if (decision.Ignores)
            return $"has no effect: no other version is left; to leave out the submission, write 'ignore' beside {submission.Name}";

        // Collect the entered times that the import has assigned to the versions that may count. OfReplaced is a time that is meant for an
        // upload that the download no longer has.
        var assignedTimes = submission.Candidates
            .SelectMany(version => new[] { TimeOverride.OfUpload(version), version.OverrideRows.OfReplaced });
        bool isTimeUnused = decision.At is not null && !assignedTimes.Contains(decision.At);
        // Several rows may name the submission's authors. AboutStudentsOf returns the row that was applied.
        bool areStudentsUnused = decision.NamesStudents
            && import.Settings.Decisions.AboutStudentsOf(submission)?.StudentCell != decision.StudentCell;
        return isTimeUnused || areStudentsUnused ? "has no effect: another line or another version counts" : null;
    }

    // The row names nothing that this run grades. That is fine if another run with --shard grades the work, or if the row ignores a
    // submission that only an earlier download had.
    private string? ProblemWithUngraded(Decision decision)
    {
        bool isInAnotherShard = NamesAnyOf(decision, import.Submissions.SelectMany(submission => submission.Names));
        if (isInAnotherShard || (decision.Ignores && NamesAnyOf(decision, stored?.NamesOfRemoved() ?? [])))
            return null;

        string shown = PlainText.Line(decision.Submission);
        if (!NamesAnyOf(decision, NamesInDownload()))
            return $"has no effect: the download has no '{shown}'";

        return decision.Ignores ? null : $"has no effect: {shown} is not graded";
    }
}
