using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Words the facts behind a score, which the gradebook and the list "Check before you upload" show.</summary>
/// <remarks>To add a reason to that list, add it to <see cref="Reasons"/> and to <see cref="Reasons.All"/>; a student is listed under the
/// first reason that matches. Create its fact in this class, in <see cref="Lateness"/> if it is about a time, or in
/// <see cref="VersionText"/> if it is about other versions. Then add a case to <c>CourseRulesTests</c>, a disturbance to the generator of
/// <c>TruthTests</c>, and the reason to <c>grader/reference/classes.md</c>.</remarks>
internal static class ScoreFacts
{
    /// <summary>Lists the facts that hold for all authors of a submission: its time, and the choice of its version.</summary>
    public static IEnumerable<Fact> OfSubmission(ClassSubmission submission, CountedWork work, int score)
    {
        if (score > 0 && work.Counted.Lateness.ToFact(score) is { } time)
            yield return time;

        foreach (var fact in work.FactsAboutOtherVersions())
            yield return fact;

        var counted = work.Counted.Open();
        if (submission.Labels.Count > 1)
            yield return new($"{PlainText.Line(counted.Label)} counts, of {submission.Labels.Count} versions", Reasons.Version);

        if (counted.UngradedFiles.Count > 0)
            yield return new($"not graded: {NameList.Of(counted.UngradedFiles, ", ")}", Reasons.Version);

        if (counted.Git?.Value.LaterBranch is { } branch)
            yield return new($"the branch {branch} has later work", Reasons.Version);
    }

    /// <summary>Lists all facts for one author of a submission.</summary>
    public static List<Fact> OfRecipient(GradedSubmission row, Recipient recipient, Authorship authorship)
    {
        if (row.Question is not null || row.Absence is not null)
            return [new(row.Absence ?? GradeState.Unresolved, Reasons.Open)];

        var ofStudent = recipient.Member is { } student ? OfStudent(row, student, authorship) : [];
        return [.. OfMissingPoints(row), .. row.Facts, .. ofStudent];
    }

    private static IEnumerable<Fact> OfMissingPoints(GradedSubmission row)
    {
        if (row.IsIncomplete)
            yield return new(IncompleteGrade.Describe(row.Result!.HiddenPoints));

        bool getsNothing = row.Result is null ? row.Counted.IsUnchanged || row.Counted.IsCloneWithoutLab : row.Result.Score == 0;
        if (getsNothing)
            yield return new(Standing.StateOf(row).Name is { Length: > 0 } state ? state : "fails in every scenario", Reasons.NoPoints);
    }

    private static IEnumerable<Fact> OfStudent(GradedSubmission row, RosterStudent student, Authorship authorship)
    {
        string name = row.Submission.Name;
        var kind = authorship.WinningClaimsOf(row.Submission).First(claim => claim.Member.Login == student.Login).Kind;
        if (kind is ClaimKind.Shared or ClaimKind.Teammate || (kind == ClaimKind.Decided && row.Authors.Count > 1))
            yield return new($"the points of {name}{SourceOfTeam(kind, student)}", Reasons.Team);
        else if (authorship.CopiesOf(row.Submission).Skip(1).Any())
            yield return new("the team submitted the same sources several times, and the earliest time counts", Reasons.Team);

        foreach (string other in authorship.OtherSubmissionsOf(student).Except([name]))
            yield return new($"{name} counts, and {other} doesn't", Reasons.Version);

        foreach (var draft in student.Rows().Where(rosterRow => rosterRow.IsUnsent))
            yield return new($"it is only a draft in Moodle ({draft.Place})", Reasons.Version);
    }

    private static string SourceOfTeam(ClaimKind kind, RosterStudent student)
    {
        if (kind == ClaimKind.Decided)
            return $" ({Decisions.FileName})";

        return student.Group.Length > 0 ? $" (team: {student.Group})" : "";
    }
}
