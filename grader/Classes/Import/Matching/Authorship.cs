namespace Labs.Grader.Classes;

/// <summary>Decides for which students of the roster each submission counts.</summary>
/// <remarks>A student gets points only if exactly one submission has the strongest claim, and that claim is not a guess.</remarks>
internal sealed class Authorship
{
    private const string Confirm = $"in {Decisions.FileName}, write the student's login or 'ignore' beside it";
    private const string Choose = $"in {Decisions.FileName}, write the logins or the group beside the one that counts";

    private readonly Roster _roster;
    private readonly ILookup<string, Claim> _counted;
    private readonly Dictionary<string, UnresolvedCase> _cases = [];

    /// <summary>Matches the submissions of a class with its roster.</summary>
    /// <param name="roster">The roster.</param>
    /// <param name="submissions">The submissions.</param>
    /// <param name="decisions">The instructor's decisions; null for none.</param>
    /// <param name="hasTeams">Whether the groups are teams; null to decide by the roster and the submissions.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public Authorship(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions? decisions = null, bool? hasTeams = null)
    {
        _roster = roster;
        var search = new AuthorSearch(roster, submissions, decisions ?? Decisions.None);
        var named = submissions.SelectMany(search.ClaimsOf).ToLookup(claim => claim.Submission.Name);
        Replaced = ReplacedByDecisions(named);
        Submissions = [.. submissions.Where(submission => !Replaced.ContainsKey(submission.Name))];
        var direct = Submissions.SelectMany(submission => named[submission.Name]).ToList();
        var teams = new Teams(roster, direct, hasTeams);
        var claims = direct.SelectMany(teams.WithTeammates).ToLookup(claim => claim.Member.Login);
        var members = roster.Members.Count > 0 ? roster.Members : [.. claims.Select(own => own.First().Member)];
        var rivals = members.Select(member => (Member: member, Claims: Strongest([.. claims[member.Login]]))).ToList();
        _counted = rivals.Where(one => Counts(one.Claims)).Select(one => one.Claims[0]).ToLookup(claim => claim.Submission.Name);
        WithoutSubmission = [.. rivals.Where(one => one.Claims.Count == 0 && one.Member.IsEnrolled).Select(one => one.Member)];
        var cases = rivals.Where(one => one.Claims.Count > 0 && !Counts(one.Claims))
            .GroupBy(one => string.Join('/', one.Claims.Select(claim => claim.Submission.Name)))
            .Select(same => CaseOf(same.First().Claims, [.. same.Select(one => one.Member)]))
            .ToList();
        var open = cases.SelectMany(one => one.Submissions).Select(submission => submission.Name).ToHashSet();
        cases.AddRange(Submissions.Where(submission => !_counted.Contains(submission.Name) && !open.Contains(submission.Name))
            .Where(submission => roster.Members.Count > 0 || submission.Doubt is not null)
            .Select(submission => CaseOf(submission, [.. named[submission.Name]])));
        foreach (var one in cases)
            foreach (var submission in one.Submissions.Where(submission => !_counted.Contains(submission.Name)))
                _cases.TryAdd(submission.Name, one);
        Unresolved = cases;
        Waiting = [.. cases.SelectMany(one => one.Members, (one, member) => (member, one))];
        MayHaveWork = WithoutSubmission.Count > 0 && cases.SelectMany(one => one.Submissions)
            .Any(submission => !submission.IsUnchanged && named[submission.Name].All(claim => claim.Kind == ClaimKind.Guess));
        Notes = [.. NotesOn(named), .. teams.Notes()];
    }

    /// <summary>The submissions to grade.</summary>
    public IReadOnlyList<ClassSubmission> Submissions { get; }

    /// <summary>The submissions that are not graded, each with the one that a decision prefers, by name.</summary>
    public IReadOnlyDictionary<string, string> Replaced { get; }

    /// <summary>The students of the roster who have handed in nothing.</summary>
    public IReadOnlyList<RosterStudent> WithoutSubmission { get; }

    /// <summary>Whether a submission's author is unknown, so that it may be that of any student without one.</summary>
    public bool MayHaveWork { get; }

    /// <summary>The cases that the instructor must decide.</summary>
    public IReadOnlyList<UnresolvedCase> Unresolved { get; }

    /// <summary>The students of the roster who get no points until a case is decided.</summary>
    public IReadOnlyList<(RosterStudent Member, UnresolvedCase Case)> Waiting { get; }

    /// <summary>Other things that the instructor should check before the class is graded, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the case that keeps a submission's points from counting; null if there is none.</summary>
    public UnresolvedCase? CaseOf(ClassSubmission submission) => _cases.GetValueOrDefault(submission.Name);

    /// <summary>Returns the students who get the submission's points, in the order of the roster.</summary>
    public IReadOnlyList<RosterStudent> Of(ClassSubmission submission) => [.. _counted[submission.Name].Select(claim => claim.Member)];

    /// <summary>Returns the reasons why a submission counts for its students.</summary>
    public IEnumerable<Claim> ClaimsOf(ClassSubmission submission) => _counted[submission.Name];

    /// <summary>Returns all that is known about the students who get the submission's points.</summary>
    public IReadOnlyList<Person> PeopleOf(ClassSubmission submission) =>
        _counted.Contains(submission.Name) || CaseOf(submission) is not null
        ? [.. _counted[submission.Name].Select(PersonOf)]
        : submission.Authors;

    private static Person PersonOf(Claim claim) =>
        claim.Member.Person.With(new Person("", [.. claim.Author?.Ids.Where(id => id.IsOfPlatform) ?? []]));

    private static bool Counts(List<Claim> claims) => claims is [{ Kind: < ClaimKind.Classmate }];

    // GitHub names a second repository 'raft-alice-1', and a browser a second download 'alice (1).zip'.
    private static bool AreCopies(ClassSubmission one, ClassSubmission other) =>
        $"{Names.Slug(one.Name)}-" is var first && $"{Names.Slug(other.Name)}-" is var second
        && (first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal));

    // A weaker claim competes if it looks like a second copy, or if the stronger submission is only the skeleton.
    private static List<Claim> Strongest(List<Claim> claims)
    {
        if (claims.Count < 2) return claims;
        // Members who hand in the same work leave the others no choice. The earliest has it first.
        claims =
        [
            .. claims.OrderBy(claim => claim.Kind).DistinctBy(claim => claim.Submission.Name)
                .GroupBy(claim =>
                    claim.Kind is ClaimKind.Teammate or ClaimKind.Classmate ? Teams.WorkOf(claim.Submission) : claim.Submission.Name)
                .Select(same => same.MinBy(claim => (claim.Submission.First.IsLate, claim.Submission.First.At?.SortKey))!),
        ];
        var best = claims[0];
        bool isEmpty = best.Kind != ClaimKind.Decided && best.Submission.IsUnchanged;
        return claims.FindAll(claim => claim.Kind == best.Kind
            || (best.Kind != ClaimKind.Decided && claim.Kind == ClaimKind.Guess && AreCopies(claim.Submission, best.Submission))
            || (isEmpty && !claim.Submission.IsUnchanged));
    }

    private static Dictionary<string, string> ReplacedByDecisions(ILookup<string, Claim> named)
    {
        var decided = named.SelectMany(claims => claims).Where(claim => claim.Kind == ClaimKind.Decided)
            .ToLookup(claim => claim.Member.Login, claim => claim.Submission);
        return named.Where(claims => claims.All(claim => claim.Kind != ClaimKind.Decided
                && decided[claim.Member.Login].Any(chosen => claim.Kind != ClaimKind.Guess || AreCopies(chosen, claim.Submission))))
            .ToDictionary(claims => claims.Key, claims => decided[claims.First().Member.Login].First().Name);
    }

    private static UnresolvedCase CaseOf(List<Claim> claims, IReadOnlyList<RosterStudent> members)
    {
        ClassSubmission[] submissions = [.. claims.Select(claim => claim.Submission)];
        string who = NameList.Of(members.Select(member => member.Label), " and ");
        if (claims.Find(claim => claim.Kind == ClaimKind.Classmate) is { } classmate)
        {
            string shared = $"{who} may share the points of {classmate.Submission.Name}, but {classmate.By}";
            return new UnresolvedCase(shared, Teams.Fix, [.. submissions.Where(one => one != classmate.Submission)], members);
        }

        if (claims is [var guess]) return new UnresolvedCase(guess.By, Confirm, submissions, members);
        string has = claims.Exists(claim => claim.Kind >= ClaimKind.Teammate) ? "may have" : members.Count == 1 ? "has" : "have";
        string problem = $"{who} {has} several submissions: {NameList.Of(submissions.Select(submission => submission.Name))}";
        return new UnresolvedCase(problem, Choose, submissions, members);
    }

    private static UnresolvedCase CaseOf(ClassSubmission submission, List<Claim> claims)
    {
        string problem = submission.Doubt is { } doubt ? $"{submission.Name} {doubt}"
            : claims.Count == 0 ? $"{submission.Name} is not on the roster"
            : claims.Find(claim => claim.Kind == ClaimKind.Guess)?.By ?? $"{submission.Name} counts for no student, because each of its authors has another submission";
        return new UnresolvedCase(problem, claims.Count == 0 ? $"add the student to the roster, or, {Confirm}" : Confirm, [submission], []);
    }

    private IEnumerable<string> NotesOn(ILookup<string, Claim> named)
    {
        var shared = Submissions.Where(submission => submission.Authors.Count > 1 && submission.Doubt is null).ToList();
        if (_roster.Members.Count == 0)
        {
            return NameList.Note(
                "Only the first author of these submissions has a row in the gradebook; --roster FILE adds the others",
                shared.Select(submission => submission.Name));
        }

        var strangers = shared.Where(submission => _counted[submission.Name].Any(claim => claim.Kind != ClaimKind.Decided))
            .SelectMany(
                submission => submission.Authors.Except(named[submission.Name].Select(claim => claim.Author)), (submission, author) => $"{author!.Label} ({submission.Name})");
        return
        [
            .. NameList.Note("These authors of shared submissions are not on the roster, and get no points", strangers),
            .. NameList.Note("No submission from", WithoutSubmission.Select(member => member.Name)),
            .. NameList.Note(
                "These students get points as teammates; if each student works alone, add --teams no",
                _counted.SelectMany(claims => claims).Where(claim => claim.Kind == ClaimKind.Teammate)
                    .Select(claim => $"{claim.Member.Name} from {claim.Submission.Name}")),
        ];
    }
}

/// <summary>Submissions whose points count for no student until the instructor decides.</summary>
/// <param name="Problem">What is unclear, as a sentence without the full stop.</param>
/// <param name="Fix">What the instructor can do, in the same form.</param>
/// <param name="Submissions">The submissions.</param>
/// <param name="Members">The students who may be their authors.</param>
internal sealed record UnresolvedCase(
    string Problem, string Fix, IReadOnlyList<ClassSubmission> Submissions, IReadOnlyList<RosterStudent> Members);
