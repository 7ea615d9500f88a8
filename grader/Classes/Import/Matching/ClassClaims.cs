namespace Labs.Grader.Classes;

/// <summary>Works out which submission counts for each student of a class, as far as the evidence is clear.</summary>
/// <remarks>
/// <para>A <see cref="Claim"/> is a reason why a submission may count for a student. The constructor takes four steps:</para>
/// <list type="number">
/// <item><see cref="AuthorSearch"/> makes the <i>direct</i> claims, for the students whom a submission itself names.</item>
/// <item><see cref="Teams"/> adds claims for their teammates.</item>
/// <item>Submissions that must not compete are dropped. For example, if the instructor has chosen 'raft-ana-1' in <c>decisions.csv</c>,
/// that choice <i>overrules</i> 'raft-ana'.</item>
/// <item>One <see cref="ClaimContest"/> per student weighs the remaining claims.</item>
/// </list>
/// <para>Asking the instructor about contests without a winner is left to <see cref="UnclearAuthors"/>.</para>
/// </remarks>
internal sealed class ClassClaims
{
    private readonly Dictionary<string, string> _dropped = [];
    private readonly List<OverruledSubmission> _overruled = [];

    /// <param name="hasTeams">Whether the lab is done in teams, as given by <c>--teams</c>; null if that option is missing.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public ClassClaims(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions decisions, bool? hasTeams)
    {
        var search = new AuthorSearch(roster, submissions, decisions);
        DirectBySubmission = submissions.SelectMany(search.ClaimsOf).ToLookup(claim => claim.Submission.Name);
        Teams = new Teams(roster, DirectBySubmission, hasTeams);
        // Keep the order of these claims. It follows the roster's submission times, and is the last tie-breaker in a contest.
        var claims = Teams.ClaimsWithTeammates();

        var overruling = new OverruledFinder(DirectBySubmission, claims, decisions);
        foreach (var submission in submissions) DropIfItMustNotCompete(submission, overruling);
        ByLogin = claims.Where(claim => !_dropped.ContainsKey(claim.Submission.Name)).ToLookup(claim => claim.Member.Login);

        // Without a roster, the only known students are those whom decisions name.
        var students = roster.Members.Count > 0 ? roster.Members : ByLogin.Select(ofStudent => ofStudent.First().Member);
        Contests = [.. students.Select(student => new ClaimContest(student, [.. ByLogin[student.Login]]))];
        WinnersBySubmission = Contests.Select(contest => contest.Winner).OfType<Claim>().ToLookup(claim => claim.Submission.Name);
    }

    public Teams Teams { get; }

    /// <summary>The direct claims, including those on dropped submissions, by the submission's name.</summary>
    public ILookup<string, Claim> DirectBySubmission { get; }

    /// <summary>Maps the name of each submission that is excluded from the contests to the reason, in words for the instructor.</summary>
    public IReadOnlyDictionary<string, string> Dropped => _dropped;

    /// <summary>The submissions that are dropped because the instructor has chosen another submission for their students.</summary>
    public IReadOnlyList<OverruledSubmission> Overruled => _overruled;

    /// <summary>The direct claims and the teammates' claims, except those on dropped submissions, by the student's login.</summary>
    public ILookup<string, Claim> ByLogin { get; }

    /// <summary>Each student's contest, in the order of the roster.</summary>
    public IReadOnlyList<ClaimContest> Contests { get; }

    /// <summary>The claims that give points, by the submission's name.</summary>
    public ILookup<string, Claim> WinnersBySubmission { get; }

    private void DropIfItMustNotCompete(ClassSubmission submission, OverruledFinder overruling)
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

    // Canvas, a learning platform, has a test student, whose account instructors use to try out a course.
    private bool IsOfTestStudent(ClassSubmission submission) => DirectBySubmission.Contains(submission.Name)
        && DirectBySubmission[submission.Name].All(claim => claim is { Member.IsTest: true, Kind: ClaimKind.SoleAuthor });
}
