using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds the rows of <c>decisions.csv</c> that don't do what they say.</summary>
/// <remarks>A row with a name that no download has had is refused: the name is probably misspelled or a login, and the student would keep
/// a penalty that the instructor has forgiven. Any other row may just have been overtaken by events, and gets a warning.</remarks>
/// <param name="rows">The submissions that this run grades.</param>
internal sealed class IneffectiveDecisions(
    ClassImport import, StoredWork? stored, IReadOnlyList<GradedSubmission> rows, IReadOnlyList<OpenQuestion> questions)
{
    /// <summary>Lists one sentence for each such row.</summary>
    public IEnumerable<string> Warnings() =>
        from decision in import.Settings.Decisions.All
        let problem = ProblemOf(decision)
        where problem is not null
        select $"{decision.Place} {problem}.";

    /// <summary>Lists the rows to refuse, each with its fix. An 'ignore' is among them only if the download has a similar name.</summary>
    public IEnumerable<string> UnknownNames() =>
        from decision in import.Settings.Decisions.All
        where !IsKnown(decision)
        let meant = MeantBy(decision.Submission)
        where !decision.Ignores || meant is not null
        let fix = meant is null ? $"write a name from {MatchingTable.FileName}, or delete the row" : $"write '{PlainText.Line(meant)}' if you mean that, or delete the row"
        select $"{decision.Place}: no submission or version is called '{PlainText.Line(decision.Submission)}'; {fix}";

    private static bool IsAbout(Decision decision, IEnumerable<string> names) => names.Any(name => name.Trim() == decision.Submission);

    private bool IsKnown(Decision decision) =>
        IsAbout(decision, NamesInDownload()) || NamesDownloadedAttemptByHash(decision) || NamesCommit(decision)
        || IsAbout(decision, questions.SelectMany(question => question.Rows)) || NamesReplacedUpload(decision)
        || IsAbout(decision, stored?.NamesOfAll() ?? []);

    private string? MeantBy(string name)
    {
        var student = import.Settings.Roster.Index.Find(Person.Called(name)).Rows is [var only] ? only : null;
        var own = import.Submissions.FirstOrDefault(one => import.Authorship.StudentsOf(one).Any(author => author.Login == student?.Login));
        return own?.Name ?? Spelling.Nearest(name, [.. NamesInDownload()]);
    }

    private IEnumerable<string> NamesInDownload() => import.Listing.Submissions.Concat(import.Submissions)
        .SelectMany(submission => submission.Names.Concat(submission.Labels))
        .Concat(import.Listing.LeftOut.Select(leftOut => leftOut.Name))
        .Concat(import.Listing.IgnoredNames);

    // The problem depends on what the row names, and the first kind of name that fits decides. Null means that the row has its effect.
    private string? ProblemOf(Decision decision)
    {
        if (questions.FirstOrDefault(question => IsAbout(decision, question.Rows)) is { } open)
            return open.IsRepeated ? null : $"doesn't answer the question about {PlainText.Line(decision.Submission)}; {open.Fix}";

        if (NamesReplacedUpload(decision))
            return null;

        if (NamesDownloadedAttemptByHash(decision))
            return decision.Ignores ? "has no effect while the download has this attempt; write 'ignore' beside its file" : null;

        if (NamesCommit(decision))
            return decision.Ignores ? "has no effect: a commit can't be ignored; write 'counts' beside another one" : null;

        return rows.FirstOrDefault(row => IsAbout(decision, row.Submission.Names)) is { } graded
            ? ProblemWithGraded(decision, graded.Submission)
            : ProblemWithUngraded(decision);
    }

    private bool NamesReplacedUpload(Decision decision) => IsAbout(decision, rows.SelectMany(row => row.Replaced));

    private bool NamesDownloadedAttemptByHash(Decision decision) =>
        IsAbout(decision, import.Submissions.SelectMany(submission => submission.Versions).Select(version => version.LastingName));

    private bool NamesCommit(Decision decision) => import.Submissions
        .Where(submission => decision.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal))
        .SelectMany(submission => submission.Versions)
        .Any(version => version.Git?.Value.Commits?.Decisions.Contains(decision) == true);

    private string? ProblemWithGraded(Decision decision, ClassSubmission submission)
    {
        if (decision.Ignores)
            return $"has no effect: no other version is left; to leave out the submission, write 'ignore' beside {submission.Name}";

        var overrides = submission.Candidates.SelectMany(version => new[] { version.TimeOverride, version.OverrideOfReplaced });
        bool isTimeUnused = decision.At is not null && !overrides.Contains(decision.At);
        bool areStudentsUnused = decision.NamesStudents
            && import.Settings.Decisions.AboutStudentsOf(submission)?.StudentCell != decision.StudentCell;
        return isTimeUnused || areStudentsUnused ? "has no effect: another line or another version counts" : null;
    }

    private string? ProblemWithUngraded(Decision decision)
    {
        bool isOfAnotherShare = IsAbout(decision, import.Submissions.SelectMany(submission => submission.Names));
        if (isOfAnotherShare || (decision.Ignores && IsAbout(decision, stored?.NamesOfRemoved() ?? [])))
            return null;

        string shown = PlainText.Line(decision.Submission);
        if (!IsAbout(decision, NamesInDownload()))
            return $"has no effect: the download has no '{shown}'";

        return decision.Ignores ? null : $"has no effect: {shown} is not graded";
    }
}
