namespace Labs.Grader.Classes;

/// <summary>Works out how late a team's work is, given that the team gets one score but each member may upload separately.</summary>
/// <remarks>
/// <para>For example, Ana and Bo are a team. Ana uploads on Monday and Bo on Wednesday, and the roster has both times.</para>
/// <list type="bullet">
/// <item>If the sources are identical, the two submissions are <i>copies</i>. The earliest copy counts for both students, so even for Bo's
/// submission, <see cref="LatenessOf"/> returns the lateness of Ana's upload.</item>
/// <item>If the sources differ, the instructor must choose. Say that Ana's submission is chosen, and so <i>overrules</i> Bo's. Bo now gets
/// its points, but his Wednesday in the roster belongs to his own upload, and must not make Ana's late.</item>
/// </list>
/// <para>This is why a <see cref="Lateness"/> takes two lists of students. It reads submission times only from the roster rows of its
/// <c>authors</c> (Ana), but extensions from the whole <c>team</c> (Ana and Bo). Check a change with
/// <c>NewDownloadTests</c>, <c>NewerUploadTests</c> and <c>TermTruthTests</c>.</para>
/// </remarks>
/// <param name="authorship">Knows who gets each submission's points (<c>StudentsOf</c>), including teammates who didn't upload it.</param>
/// <param name="bindings">The record of earlier runs, which is only read, to notice that new sources have come with an old time.</param>
internal sealed class TeamTimes(Authorship authorship, Deadline? deadline, TimeBindings bindings, int maxScore)
{
    /// <summary>Returns the lateness of one version of a submission, using the extensions of everyone who shares its score.</summary>
    /// <param name="copies">The submission itself, and its copies.</param>
    /// <param name="holder">The name of the copy that has the version, which a question about its time must give.</param>
    /// <param name="timeWhenGraded">The submission time that the last run used for this version, or null if it is unknown.</param>
    public Lateness LatenessOf(
        ClassSubmission submission, ClassSubmission[] copies, string holder, SubmittedVersion version, DateTimeOffset? timeWhenGraded)
    {
        RosterStudent[] team = [.. copies.SelectMany(authorship.StudentsOf)];

        // Submissions are copies only if each has just one version that may count, its DefaultVersion. So the earliest copy stands in for
        // 'version', and the result may describe a teammate's upload. It is not checked against timeWhenGraded.
        // The exception is a commit that is not checked out. It is not what the teammates have in common, so it keeps its own time.
        if (copies.Length > 1 && !version.IsCommitNotCheckedOut)
            return EarliestOf(copies, team);

        var authors = WithoutOverruled(submission, team);
        return new Lateness(holder, version, authors, team, deadline, bindings) { TimeWhenGraded = timeWhenGraded };
    }

    /// <summary>Returns the lateness that a version of an overruled submission would have if it counted for the team.</summary>
    public Lateness LatenessOfOverruled(OverruledSubmission overruled, SubmittedVersion version, RosterStudent[] team) =>
        new(overruled.Submission.Name, version, overruled.TimedStudents, team, deadline, bindings);

    /// <summary>Returns the lateness of work that an earlier run recorded.</summary>
    /// <remarks>There are no authors, because the times in today's roster don't refer to such work. The version's label takes the place of
    /// the submission's name in any question about its time.</remarks>
    public Lateness LatenessOfRecorded(SubmittedVersion version, RosterStudent[] team) =>
        new(version.Label, version, authors: [], team, deadline, bindings);

    /// <summary>Lists the roster's times for the latest upload of a submission, and of each submission that it overrules.</summary>
    public IEnumerable<(string Submission, RosterTimes Times)> LatestUploadsOf(ClassSubmission submission)
    {
        var zone = deadline?.Zone ?? Zones.OfMachine;
        var authors = WithoutOverruled(submission, authorship.StudentsOf(submission));
        yield return (submission.Name, new RosterTimes(submission.DefaultVersion, authors, zone, bindings));
        foreach (var overruled in authorship.OverruledBy(submission))
            yield return (
                overruled.Submission.Name, new RosterTimes(overruled.Submission.DefaultVersion, overruled.TimedStudents, zone, bindings));
    }

    /// <summary>Returns a question for the instructor if a team member seems to have uploaded again after the instructor downloaded the
    /// submissions, and otherwise null.</summary>
    public OpenQuestion? QuestionAboutNewerUpload(ClassSubmission submission) => authorship.CopiesOf(submission)
        .SelectMany(LatestUploadsOf)
        .Select(upload => upload.Times.NewerUpload?.QuestionAbout(upload.Submission))
        .FirstOrDefault(question => question is not null);

    // A copy without a time sorts first if Canvas, which exports only a late mark, says that it is on time. Otherwise it sorts last.
    private static DateTimeOffset SortKeyOf(Lateness copy) =>
        copy.At ?? (copy.Version.IsLate == false ? DateTimeOffset.MinValue : DateTimeOffset.MaxValue);

    private Lateness EarliestOf(ClassSubmission[] copies, RosterStudent[] team)
    {
        // Each copy is timed by the roster rows of all students who get its points. WithoutOverruled is not applied here.
        var earliestFirst = copies
            .Select(copy => new Lateness(copy.Name, copy.DefaultVersion, authorship.StudentsOf(copy), team, deadline, bindings))
            .OrderBy(SortKeyOf)
            .ToList();
        var earliest = earliestFirst[0];
        bool costsPoints = earliest.ScoreAfterPenalty(maxScore) < maxScore;
        if (!costsPoints)
            return earliest;

        // The earliest known time costs points, but a copy without a time could be earlier still. For example, Ana's copy is late, and the
        // time of Bo's can't be read. Returning Bo's copy makes the grader ask the instructor for its time.
        // A copy that merely has no time must not be returned, because it would count as on time. With othersHaveTimes: false, FindQuestion
        // returns null for such a copy.
        return earliestFirst.Find(copy => copy.At is null && copy.FindQuestion(maxScore, othersHaveTimes: false) is not null) ?? earliest;
    }

    // Leaves out the members whose times in the roster belong to an overruled submission (its TimedStudents), like Bo in the example.
    private RosterStudent[] WithoutOverruled(ClassSubmission submission, IEnumerable<RosterStudent> team)
    {
        var timedElsewhere = authorship.OverruledBy(submission).SelectMany(overruled => overruled.TimedStudents);
        return [.. team.ExceptBy(timedElsewhere.Select(member => member.Login), member => member.Login)];
    }
}
