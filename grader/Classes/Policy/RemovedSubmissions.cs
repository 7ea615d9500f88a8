using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Decides whose the submissions are that earlier downloads had, but that the current download lacks.</summary>
/// <remarks>A submission may be gone only because its student's name has changed, and its saved attempts may still deserve to count. So
/// it goes to the students of the first of these rules that finds any:
/// <list type="number">
/// <item>the students whom the instructor names beside it in <c>decisions.csv</c>;</item>
/// <item>the students of a downloaded submission with the same participant number from Moodle, unless it counted for others;</item>
/// <item>the students on the roster for whom it counted in earlier runs.</item>
/// </list>
/// If no rule finds a student, the submission is <i>unowned</i>, and <see cref="WorkArchive"/> asks about it.</remarks>
internal sealed class RemovedSubmissions
{
    private readonly ClassImport _import;
    private readonly AttemptLog _log;
    private readonly ILookup<string?, ClassSubmission> _byParticipant;
    private readonly HashSet<string> _logins;
    private readonly ILookup<string, string> _byLogin;

    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public RemovedSubmissions(ClassImport import, AttemptLog log)
    {
        (_import, _log) = (import, log);
        _byParticipant = import.Submissions.ToLookup(submission => MoodleNames.ParticipantIn(submission.Name));
        _logins = [.. import.Settings.Roster.Members.Select(member => member.Login)];
        Names = [.. log.BySubmission.Select(attempts => attempts.Key).Except(import.Listing.Submissions.Select(one => one.Name))];
        List<(string Name, string Login)> owners =
        [
            .. from name in Names
               from login in ConfirmedLoginsOf(name) is [_, ..] confirmed ? confirmed : EarlierLoginsOf(name)
               select (name, login),
        ];
        _byLogin = owners.ToLookup(owner => owner.Login, owner => owner.Name);
        Unowned = [.. Names.Except(owners.Select(owner => owner.Name))];
    }

    /// <summary>The names of all removed submissions.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The names of the removed submissions that belong to no student.</summary>
    public IReadOnlyList<string> Unowned { get; }

    /// <summary>Lists the names of a student's removed submissions.</summary>
    public IEnumerable<string> Of(RosterStudent student) => _byLogin[student.Login];

    /// <summary>Whether a removed submission is known to have been renamed, and so was not taken out on purpose.</summary>
    public bool IsRenamed(string name) => ConfirmedLoginsOf(name).Length > 0;

    /// <summary>Asks whose an unowned submission is.</summary>
    /// <param name="copy">The folder with the saved sources of its latest attempt.</param>
    public OpenQuestion QuestionAbout(string name, UserPath copy)
    {
        string logins = NameList.JoinShortened(_log.BySubmission[name].Select(attempt => attempt.Login).Except([""]), " and ");
        string problem = $"{PlainText.Line(name)} from an earlier download belongs to no student now"
            + (logins.Length > 0 ? $"; it counted for {logins}" : "")
            + (Directory.Exists(copy) ? $"; its files are in {PlainText.Line(copy.Shown)}" : "");
        // Without a roster, there is no student to whom a row could give the work.
        string fix = _import.Settings.Roster.Members.Count > 0
            ? $"in {Decisions.FileName}, write the student's login or 'ignore' beside it"
            : $"put it back into the download, or write 'ignore' beside it in {Decisions.FileName}";
        return new OpenQuestion(QuestionKind.Author, problem, fix, [name]);
    }

    // Applies the first two rules.
    private string[] ConfirmedLoginsOf(string name)
    {
        var roster = _import.Settings.Roster;
        if (_import.Settings.Decisions.ChoiceOf(name) is { NamesStudents: true } decision && roster.Members.Count > 0)
            return [.. DecidedStudents.Resolve(decision, roster, _import.Listing.Submissions).Select(student => student.Login)];

        var sameNumber = MoodleNames.ParticipantIn(name) is { } number ? _byParticipant[number] : [];
        string[] logins = [.. sameNumber.SelectMany(_import.Authorship.StudentsOf).Select(student => student.Login)];
        return EarlierLoginsOf(name).Except(logins).Any() ? [] : logins;
    }

    private string[] EarlierLoginsOf(string name) => [.. _log.BySubmission[name].Select(attempt => attempt.Login).Intersect(_logins)];
}
