namespace Labs.Grader.Classes;

/// <summary>Decides for which students of the roster each submission counts.</summary>
/// <remarks>A student gets points only if exactly one submission has the strongest claim, and that claim is not a guess.</remarks>
internal sealed class Authorship
{
    /// <summary>The advice about a student with several submissions.</summary>
    public const string Choose = $"in {Decisions.FileName}, write the logins or the group beside the one that counts";

    private const string Confirm = $"in {Decisions.FileName}, write the student's login or 'ignore' beside it";

    private readonly Roster _roster;
    private readonly ILookup<string, Claim> _claims;
    private readonly ILookup<string, Claim> _counted;
    private readonly ClassSubmission? _stranger;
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
        Replaced = ReplacedByDecisions(named).Concat(ReplacedByTeams(named, hasTeams)).DistinctBy(one => one.Name).ToDictionary();
        Submissions = [.. submissions.Where(submission => !Replaced.ContainsKey(submission.Name))];
        var direct = Submissions.SelectMany(submission => named[submission.Name]).OrderBy(claim => claim.Member.ListedTime()?.SortKey)
            .ToList();
        var teams = new Teams(roster, direct, hasTeams);
        _claims = direct.SelectMany(teams.WithTeammates).ToLookup(claim => claim.Member.Login);
        var members = roster.Members.Count > 0 ? roster.Members : [.. _claims.Select(own => own.First().Member)];
        var rivals = members.Select(member => (Member: member, Claims: Strongest([.. _claims[member.Login]]))).ToList();
        _counted = rivals.Where(one => Counts(one.Claims)).Select(one => one.Claims[0]).ToLookup(claim => claim.Submission.Name);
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
        var unknown = cases.SelectMany(one => one.Submissions)
            .Where(submission => submission.MayHaveWork && named[submission.Name].All(claim => claim.Kind == ClaimKind.Guess)).ToList();
        (MayHaveWork, _stranger) = (unknown.Count > 0, unknown.Find(submission => !named.Contains(submission.Name)));
        RosterStudent[] absent = [.. rivals.Where(one => one.Claims.Count == 0 && one.Member.IsEnrolled).Select(one => one.Member)];
        if (!MayHaveWork && (teams.CaseOf(absent) ?? CaseOf(absent)) is { } missing) cases.Add(missing);
        Unresolved = cases;
        Waiting = [.. cases.SelectMany(one => one.Members, (one, member) => (member, one))];
        WithoutSubmission = [.. absent.ExceptBy(Waiting.Select(one => one.Member.Login), member => member.Login)];
        Notes = [.. NotesOn(named), .. teams.Notes()];
    }

    /// <summary>The submissions to grade.</summary>
    public IReadOnlyList<ClassSubmission> Submissions { get; }

    /// <summary>The names of the submissions that are not graded because another one counts, each with the reason.</summary>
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

    /// <summary>Returns another submission that may have the work of a submission's students; null if there is none.</summary>
    public ClassSubmission? OtherWorkOf(ClassSubmission submission) => _counted[submission.Name]
        .Where(own => own.Kind != ClaimKind.Decided)
        .SelectMany(own => _claims[own.Member.Login].Where(claim => claim.Kind is ClaimKind.Shared or ClaimKind.Guess)
            .Select(claim => claim.Submission).Append(_stranger))
        .FirstOrDefault(other => other is { MayHaveWork: true } && other.Name != submission.Name);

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

    private static IEnumerable<(string Name, string Reason)> ReplacedByDecisions(ILookup<string, Claim> named)
    {
        var decided = named.SelectMany(claims => claims).Where(claim => claim.Kind == ClaimKind.Decided)
            .ToLookup(claim => claim.Member.Login, claim => claim.Submission);
        return named.Where(claims => claims.All(claim => claim.Kind != ClaimKind.Decided
                && decided[claim.Member.Login].Any(chosen => claim.Kind != ClaimKind.Guess || AreCopies(chosen, claim.Submission))))
            .Select(claims => (claims.Key, $"{Decisions.FileName} says that {decided[claims.First().Member.Login].First().Name} counts"));
    }

    // A member of a team may hand in only a report, and leave the code to the others.
    private static IEnumerable<(string Name, string Reason)> ReplacedByTeams(ILookup<string, Claim> named, bool? hasTeams)
    {
        var members = named.SelectMany(claims => claims).Where(claim => hasTeams != false && claim.Member.Group.Length > 0).ToList();
        var work = members.Where(claim => claim.Submission.MayHaveWork)
            .Where(claim => hasTeams == true ? claim.Kind != ClaimKind.Guess : claim is { Kind: ClaimKind.Shared, Author: null })
            .ToLookup(claim => Names.Slug(claim.Member.Group), claim => claim.Submission.Name);
        return from own in members
               where own is { Kind: ClaimKind.Own, Submission.First.IsEmpty: true }
               from other in work[Names.Slug(own.Member.Group)].Take(1)
               select (own.Submission.Name, $"it has no sources, and the team has handed in {other}");
    }

    // The download may be older than the roster, or incomplete.
    private static UnresolvedCase? CaseOf(RosterStudent[] absent)
    {
        var listed = Array.FindAll(absent, member => member.ListedTime() is not null);
        string names = NameList.Of(listed.Select(member => member.Label));
        return listed.Length == 0 ? null : new UnresolvedCase(
            $"the roster has the time of a submission, but the download has no submission, for {names}",
            $"download the submissions again, or set these students' scores in {ResultsLayout.Adjustments}",
            [],
            listed);
    }

    private UnresolvedCase CaseOf(List<Claim> claims, IReadOnlyList<RosterStudent> members)
    {
        ClassSubmission[] submissions = [.. claims.Select(claim => claim.Submission)];
        string who = NameList.Of(members.Select(member => member.Label), " and ");
        if (claims.Find(claim => claim.Kind == ClaimKind.Classmate) is { } classmate)
        {
            string shared = $"{who} may share the points of {classmate.Submission.Name}, but {classmate.By}";
            return new UnresolvedCase(shared, Teams.Fix, [.. submissions.Where(one => !_counted.Contains(one.Name))], members);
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
