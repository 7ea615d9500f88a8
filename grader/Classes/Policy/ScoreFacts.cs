using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Collects the clauses that explain a score, so that the instructor can see why it isn't simply the points of a student's own,
/// on-time work.</summary>
/// <remarks>
/// <para>Each clause is a <see cref="ScoreFact"/>, such as "the branch fix has later work". The gradebook and the student's report show the
/// facts beside the score. A fact that carries one of the <see cref="ReviewReasons"/> also puts the student on the instructor's list "Check
/// before you upload", under the first matching heading in <see cref="ReviewReasons.All"/>.</para>
/// <para>To add a reason:</para>
/// <list type="number">
/// <item>Add it to <see cref="ReviewReasons"/> and to <see cref="ReviewReasons.All"/>.</item>
/// <item>Create its fact here, in <see cref="Lateness"/> if it is about a time, or in <see cref="VersionText"/> if it is about other
/// versions.</item>
/// <item>Add a case to <c>CourseRulesTests</c>, and make the generator of <c>TruthTests</c> produce the situation.</item>
/// <item>Document it in <c>grader/reference/classes.md</c>.</item>
/// </list>
/// </remarks>
internal static class ScoreFacts
{
    /// <summary>Lists the facts that hold for all authors of a submission: its time, and which of its versions (uploads, folders or
    /// commits) counts.</summary>
    /// <param name="score">The points before the late penalty. If they are 0, the time doesn't matter and is left out.</param>
    public static IEnumerable<ScoreFact> OfSubmission(ClassSubmission submission, CountedWork work, int score)
    {
        // While the choice is open, the least late version stands in. That it is on time says nothing about the one that will count.
        bool isTimeKnown = !work.IsChoiceOpen || work.Counted.Lateness.Days > 0;
        if (score > 0 && isTimeKnown && work.Counted.Lateness.ToFact(score) is { } time)
            yield return time;

        foreach (var fact in work.FactsAboutOtherVersions())
            yield return fact;

        var counted = work.Counted.LoadSources();

        // Labels names every version in the download, even an empty or ignored one.
        if (submission.Labels.Count > 1 && !work.IsChoiceOpen)
            yield return new($"{PlainText.Line(counted.Label)} counts, of {submission.Labels.Count} versions", ReviewReasons.Version);

        if (counted.UngradedFiles.Count > 0)
            yield return new($"not graded: {NameList.JoinShortened(counted.UngradedFiles, ", ")}", ReviewReasons.Version);

        if (counted.Git?.Value.LaterBranch is { } branch)
            yield return new($"the branch {branch} has later work", ReviewReasons.Version);
    }

    /// <summary>Lists the facts for one author, including those that all authors share. If a question is open, or the row gives a reason
    /// why it has no result, that is the only fact.</summary>
    public static List<ScoreFact> OfRecipient(GradedSubmission row, GradeRecipient recipient, Authorship authorship)
    {
        if (row.Question is not null || row.NoResultReason is not null)
            return [new(row.NoResultReason ?? GradeState.Unresolved, ReviewReasons.Open)];

        var ofStudent = recipient.Member is { } student ? OfStudent(row, student, authorship) : [];
        return [.. OfMissingPoints(row), .. row.Facts, .. ofStudent];
    }

    private static IEnumerable<ScoreFact> OfMissingPoints(GradedSubmission row)
    {
        if (row.IsIncomplete)
            yield return new(IncompleteGrade.Describe(row.Result!.HiddenPoints));

        // Even before grading, it is certain that unchanged starter code, or a clone without this lab's sources, earns nothing.
        bool getsNothing = row.Result is null
            ? row.CountedVersion.IsUnchanged || row.CountedVersion.IsCloneWithoutLab
            : row.Result.Score == 0;

        // StateOf names a state that explains the whole result, such as "not started". The name is empty for an ordinary result.
        if (getsNothing)
            yield return new(
                StatusNotes.StateOf(row).Name is { Length: > 0 } state ? state : "fails in every scenario", ReviewReasons.NoPoints);
    }

    // The facts that can differ between teammates: why the submission counts for this student, and what other work the student has.
    private static IEnumerable<ScoreFact> OfStudent(GradedSubmission row, RosterStudent student, Authorship authorship)
    {
        string name = row.Submission.Name;
        // A claim is the reason why the submission counts for a student. Each of its authors has one winning claim.
        var kind = authorship.WinningClaimsOf(row.Submission).First(claim => claim.Member.Login == student.Login).Kind;

        // The student gets a team's points as a co-author (Shared), as an author's teammate, or because the instructor assigned the
        // submission to several students (Decided).
        // CopiesOf lists the submission itself, and then its teammates' submissions with identical sources.
        if (kind is ClaimKind.Shared or ClaimKind.Teammate || (kind == ClaimKind.Decided && row.Authors.Count > 1))
            yield return new($"the points of {name}{SourceOfTeam(kind, student)}", ReviewReasons.Team);
        else if (authorship.CopiesOf(row.Submission).Skip(1).Any())
            yield return new("the team submitted the same sources several times, and the earliest time counts", ReviewReasons.Team);

        foreach (string other in authorship.OtherSubmissionsOf(student).Except([name]))
            yield return new($"{name} counts, and {other} doesn't", ReviewReasons.Version);

        // Rows lists the student's rows in the roster and the platform's grade file. Place is a row's file and line.
        foreach (var draft in student.Rows().Where(rosterRow => rosterRow.IsUnsubmitted))
            yield return new($"it is only a draft in Moodle ({draft.Place})", ReviewReasons.Version);
    }

    private static string SourceOfTeam(ClaimKind kind, RosterStudent student)
    {
        if (kind == ClaimKind.Decided)
            return $" ({Decisions.FileName})";

        return student.Group.Length > 0 ? $" (team: {student.Group})" : "";
    }
}
