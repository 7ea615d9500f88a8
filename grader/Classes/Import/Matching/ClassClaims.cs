namespace Labs.Grader.Classes;

/// <summary>Collects the claims of a whole class, and picks each student's submission. It asks no questions.</summary>
/// <remarks>A <see cref="Claim"/> ties a submission to a student. <see cref="AuthorSearch"/> makes the <i>direct</i> claims, of the
/// students whom a submission names, and <see cref="Teams"/> adds those of their teammates. A <see cref="ClaimContest"/> then weighs each
/// student's claims.</remarks>
internal sealed class ClassClaims
{
    private readonly Dictionary<string, string> _dropped = [];
    private readonly List<OverruledSubmission> _overruled = [];

    /// <param name="hasTeams">The value of <c>--teams</c>; null if it isn't given.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public ClassClaims(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions decisions, bool? hasTeams)
    {
        var search = new AuthorSearch(roster, submissions, decisions);
        DirectBySubmission = submissions.SelectMany(search.ClaimsOf).ToLookup(claim => claim.Submission.Name);
        Teams = new Teams(roster, DirectBySubmission, hasTeams);
        var claims = Teams.ClaimsWithTeammates();

        var overruling = new Overruling(DirectBySubmission, claims, decisions);
        foreach (var submission in submissions) DropIfItMustNotCompete(submission, overruling);
        ByLogin = claims.Where(claim => !_dropped.ContainsKey(claim.Submission.Name)).ToLookup(claim => claim.Member.Login);

        // Without a roster, the only known students are those whom decisions name.
        var students = roster.Members.Count > 0 ? roster.Members : ByLogin.Select(ofStudent => ofStudent.First().Member);
        Contests = [.. students.Select(student => new ClaimContest(student, [.. ByLogin[student.Login]]))];
        WinnersBySubmission = Contests.Select(contest => contest.Winner).OfType<Claim>().ToLookup(claim => claim.Submission.Name);
    }

    public Teams Teams { get; }

    /// <summary>The direct claims, by the submission's name.</summary>
    public ILookup<string, Claim> DirectBySubmission { get; }

    /// <summary>The names of the submissions that don't compete, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Dropped => _dropped;

    /// <summary>The submissions that are dropped because a decision chooses another one.</summary>
    public IReadOnlyList<OverruledSubmission> Overruled => _overruled;

    /// <summary>The claims of the submissions that compete, by the student's login.</summary>
    public ILookup<string, Claim> ByLogin { get; }

    /// <summary>Each student's contest, in the order of the roster.</summary>
    public IReadOnlyList<ClaimContest> Contests { get; }

    /// <summary>The claims that give points, by the submission's name.</summary>
    public ILookup<string, Claim> WinnersBySubmission { get; }

    private void DropIfItMustNotCompete(ClassSubmission submission, Overruling overruling)
    {
        if (IsOfTestStudent(submission))
        {
            _dropped[submission.Name] = "it is from Canvas's test student";
        }
        else if (overruling.Find(submission) is { } loser)
        {
            _dropped[submission.Name] = $"{Decisions.FileName} says that {loser.Chosen.Name} counts";
            _overruled.Add(loser);
        }
    }

    // Canvas has a test student, with whose account instructors try out a course.
    private bool IsOfTestStudent(ClassSubmission submission) => DirectBySubmission.Contains(submission.Name)
        && DirectBySubmission[submission.Name].All(claim => claim is { Member.IsTest: true, Kind: ClaimKind.SoleAuthor });
}
