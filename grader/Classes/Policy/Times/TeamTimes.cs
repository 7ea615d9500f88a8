namespace Labs.Grader.Classes;

/// <summary>Decides whose times and extensions apply to a submission, because a team has one score, but may have several uploads.</summary>
/// <remarks>Teammates' submissions with the same sources are <i>copies</i>. If their sources differ, the instructor chooses one submission,
/// which <i>overrules</i> the others.</remarks>
internal sealed class TeamTimes(Authorship authorship, Deadline? deadline, TimeBindings bindings, int maxScore)
{
    /// <summary>Returns the lateness of a version, with the extensions of all who share its score.</summary>
    /// <param name="copies">The submission itself, and its copies.</param>
    /// <param name="timeWhenGraded">The time that the version had in the last run; null if it is unknown.</param>
    public Lateness LatenessOf(
        ClassSubmission submission, ClassSubmission[] copies, SubmittedVersion version, DateTimeOffset? timeWhenGraded)
    {
        RosterStudent[] team = [.. copies.SelectMany(authorship.StudentsOf)];

        // Only a submission with a single candidate has copies (Teams.WorkKeyOf). A version that an answer has set aside gets their time,
        // too.
        if (copies.Length > 1 && !version.IsOtherCommit)
            return EarliestOf(copies, team);

        var authors = WithoutOverruled(submission, team);
        return new Lateness(submission.Name, version, authors, team, deadline, bindings) { TimeWhenGraded = timeWhenGraded };
    }

    /// <summary>Returns the lateness that a version of an overruled submission would have if it counted for the team.</summary>
    public Lateness LatenessOfOverruled(OverruledSubmission overruled, SubmittedVersion version, RosterStudent[] team) =>
        new(overruled.Submission.Name, version, overruled.TimedStudents, team, deadline, bindings);

    /// <summary>Returns the lateness of work that an earlier run has recorded. Today's roster has no time for such work.</summary>
    public Lateness LatenessOfRecorded(SubmittedVersion version, RosterStudent[] team) =>
        new(version.Label, version, authors: [], team, deadline, bindings);

    /// <summary>Lists the roster's times for the latest upload of a submission, and of each submission that it overrules.</summary>
    public IEnumerable<(string Submission, RosterTimes Times)> LatestUploadsOf(ClassSubmission submission)
    {
        var zone = deadline?.Zone ?? Zones.OfMachine;
        var authors = WithoutOverruled(submission, authorship.StudentsOf(submission));
        yield return (submission.Name, new RosterTimes(submission.First, authors, zone, bindings));
        foreach (var overruled in authorship.OverruledBy(submission))
            yield return (overruled.Submission.Name, new RosterTimes(overruled.Submission.First, overruled.TimedStudents, zone, bindings));
    }

    /// <summary>Returns the question about any team member's upload that the download lacks; null if there is no such upload.</summary>
    public OpenQuestion? QuestionAboutNewerUpload(ClassSubmission submission) => authorship.CopiesOf(submission)
        .SelectMany(LatestUploadsOf)
        .Select(upload => upload.Times.NewerUpload?.QuestionAbout(upload.Submission))
        .FirstOrDefault(question => question is not null);

    // A copy without a time comes first if Canvas says that it is on time, and otherwise last.
    private static DateTimeOffset OrderOf(Lateness copy) =>
        copy.At ?? (copy.Version.IsLate == false ? DateTimeOffset.MinValue : DateTimeOffset.MaxValue);

    private Lateness EarliestOf(ClassSubmission[] copies, RosterStudent[] team)
    {
        var earliestFirst = copies
            .Select(copy => new Lateness(copy.Name, copy.First, authorship.StudentsOf(copy), team, deadline, bindings))
            .OrderBy(OrderOf)
            .ToList();
        var earliest = earliestFirst[0];
        bool costsPoints = earliest.ScoreOf(maxScore) < maxScore;
        if (!costsPoints)
            return earliest;

        // A copy whose time is in question may be even earlier.
        return earliestFirst.Find(copy => copy.At is null && copy.Question(maxScore, othersHaveTimes: false) is not null) ?? earliest;
    }

    // Leaves out the members whose times in the roster are about an overruled submission.
    private RosterStudent[] WithoutOverruled(ClassSubmission submission, IEnumerable<RosterStudent> team)
    {
        var timedElsewhere = authorship.OverruledBy(submission).SelectMany(overruled => overruled.TimedStudents);
        return [.. team.ExceptBy(timedElsewhere.Select(member => member.Login), member => member.Login)];
    }
}
