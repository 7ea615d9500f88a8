namespace Labs.Grader.Classes;

/// <summary>Decides whose submission times and extensions apply to a team's work, because a team gets one score although each member may
/// upload separately.</summary>
/// <remarks>
/// <para>If teammates' submissions have identical sources, they are <i>copies</i>, and the earliest copy's time counts for the whole team.
/// If the sources differ, the instructor chooses one submission, which <i>overrules</i> the others. The roster's times for an overruled
/// submission must then not be applied to the chosen one.</para>
/// <para>So a <see cref="Lateness"/> takes two lists of students. The <i>authors</i> are those whose submission times in the roster refer
/// to the version at hand (an upload, a folder or a commit). The <i>team</i> is everyone who shares the score, and all of their extensions
/// apply.</para>
/// </remarks>
/// <param name="bindings">Records which sources each time from the roster or the instructor belonged to in earlier runs.</param>
internal sealed class TeamTimes(Authorship authorship, Deadline? deadline, TimeBindings bindings, int maxScore)
{
    /// <summary>Returns the lateness of one version of a submission, using the extensions of everyone who shares its score.</summary>
    /// <param name="copies">The submission itself, and its copies.</param>
    /// <param name="timeWhenGraded">The submission time that the last run used for this version, or null if it is unknown.</param>
    public Lateness LatenessOf(
        ClassSubmission submission, ClassSubmission[] copies, SubmittedVersion version, DateTimeOffset? timeWhenGraded)
    {
        RosterStudent[] team = [.. copies.SelectMany(authorship.StudentsOf)];

        // With copies, every version gets the earliest copy's time, except that a commit that is not checked out keeps its own. Submissions
        // are treated as copies only if each has just one version that may count, its DefaultVersion. Any other version has been set aside.
        if (copies.Length > 1 && !version.IsCommitNotCheckedOut)
            return EarliestOf(copies, team);

        var authors = WithoutOverruled(submission, team);
        return new Lateness(submission.Name, version, authors, team, deadline, bindings) { TimeWhenGraded = timeWhenGraded };
    }

    /// <summary>Returns the lateness that a version of an overruled submission would have if it counted for the team.</summary>
    public Lateness LatenessOfOverruled(OverruledSubmission overruled, SubmittedVersion version, RosterStudent[] team) =>
        new(overruled.Submission.Name, version, overruled.TimedStudents, team, deadline, bindings);

    /// <summary>Returns the lateness of work that an earlier run recorded. It passes no authors, because the times in today's roster don't
    /// refer to such work.</summary>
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
        var earliestFirst = copies
            .Select(copy => new Lateness(copy.Name, copy.DefaultVersion, authorship.StudentsOf(copy), team, deadline, bindings))
            .OrderBy(SortKeyOf)
            .ToList();
        var earliest = earliestFirst[0];
        bool costsPoints = earliest.ScoreAfterPenalty(maxScore) < maxScore;
        if (!costsPoints)
            return earliest;

        // The earliest known time costs points, but a copy without a time could be earlier still. If such a copy raises a question about
        // its time, return it, so that the instructor is asked. With othersHaveTimes: false, a missing time alone raises no question. It
        // takes some other sign, such as an unreadable time.
        return earliestFirst.Find(copy => copy.At is null && copy.FindQuestion(maxScore, othersHaveTimes: false) is not null) ?? earliest;
    }

    // Leaves out the members whose times in the roster refer to an overruled submission.
    private RosterStudent[] WithoutOverruled(ClassSubmission submission, IEnumerable<RosterStudent> team)
    {
        var timedElsewhere = authorship.OverruledBy(submission).SelectMany(overruled => overruled.TimedStudents);
        return [.. team.ExceptBy(timedElsewhere.Select(member => member.Login), member => member.Login)];
    }
}
