namespace Labs.Grader.Classes;

/// <summary>Decides for which students of the roster each submission counts.</summary>
/// <remarks>A student gets points only if exactly one submission has the strongest claim, and that claim is not a guess.</remarks>
internal sealed class Authorship
{
    /// <summary>The advice about a student with several submissions.</summary>
    public const string Choose = $"in {Decisions.FileName}, write 'counts' beside the one that counts, or the logins of its authors beside each";

    private const string Confirm = $"in {Decisions.FileName}, write the student's login or 'ignore' beside it";

    private readonly ILookup<string, Claim> _claims;
    private readonly ILookup<string, string> _others;
    private readonly ILookup<string, Claim> _counted;
    private readonly ILookup<string, (ClassSubmission Other, Decision Decision)> _overruled;
    private readonly ILookup<string, RosterStudent> _timedOnlyBy;
    private readonly ClassSubmission? _stranger;
    private readonly Dictionary<string, OpenQuestion> _cases = [];

    /// <summary>Matches the submissions of a class with its roster.</summary>
    /// <param name="roster">The roster.</param>
    /// <param name="submissions">The submissions.</param>
    /// <param name="decisions">The instructor's decisions; null for none.</param>
    /// <param name="hasTeams">Whether the groups are teams; null to decide by the roster and the submissions.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public Authorship(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions? decisions = null, bool? hasTeams = null)
    {
        Roster = roster;
        decisions ??= Decisions.None;
        var search = new AuthorSearch(roster, submissions, decisions);
        var named = submissions.SelectMany(search.ClaimsOf).ToLookup(claim => claim.Submission.Name);
        var teams = new Teams(roster, [.. named.SelectMany(claims => claims)], hasTeams);
        // A decision that names several students names all authors.
        var all = named.OrderBy(claims => claims.First().Member.ListedTime()?.SortKey)
            .SelectMany(claims => claims.SelectMany(teams.WithTeammates)
                .Where(claim => claim.Kind != ClaimKind.Classmate || claims.Count(one => one.Kind == ClaimKind.Decided) < 2)).ToList();
        var overruled = Overruled(named.Where(claims => !IsOfTestStudent(claims)), all, decisions).ToList();
        _overruled = overruled.ToLookup(one => one.Chosen.Name, one => (one.Other, decisions.ChoiceOf(one.Chosen)!));
        _timedOnlyBy = overruled.Where(one => named[one.Chosen.Name].Any(claim => claim.Member.ListedTime() is not null))
            .SelectMany(one => named[one.Other.Name].ExceptBy(named[one.Chosen.Name].Select(claim => claim.Member), claim => claim.Member))
            .ToLookup(claim => claim.Submission.Name, claim => claim.Member);
        var replaced = overruled.ToDictionary(one => one.Other.Name, one => $"{Decisions.FileName} says that {one.Chosen.Name} counts");
        foreach (var claims in named.Where(IsOfTestStudent)) replaced[claims.Key] = "it is from Canvas's test student";
        _claims = all.Where(claim => !replaced.ContainsKey(claim.Submission.Name)).ToLookup(claim => claim.Member.Login);
        var members = roster.Members.Count > 0 ? roster.Members : [.. _claims.Select(own => own.First().Member)];
        var rivals = members.Select(member => (Member: member, Claims: Strongest([.. _claims[member.Login]]))).ToList();
        _counted = rivals.Where(one => Counts(one.Claims)).Select(one => one.Claims[0]).ToLookup(claim => claim.Submission.Name);
        var cases = rivals.Where(one => one.Claims.Count > 0 && !Counts(one.Claims))
            .GroupBy(one => string.Join('/', one.Claims.Select(claim => claim.Submission.Name).Order(StringComparer.Ordinal)))
            .Select(same => CaseOf(same.First().Claims, [.. same.Select(one => one.Member)], teams))
            .ToList();
        var open = cases.SelectMany(one => one.Rows);
        foreach (var left in submissions.ExceptBy([.. _counted.Select(same => same.Key), .. open, .. replaced.Keys], one => one.Name))
        {
            if (!left.MayHaveWork && named[left.Name].Any(claim => claim.Kind != ClaimKind.Guess))
                replaced[left.Name] = "it contains no work, and the student or the team has another submission";
            else if (roster.Members.Count > 0 || left.Doubt is not null)
                cases.Add(CaseOf(left, [.. named[left.Name]]));
        }

        (Replaced, Submissions) = (replaced, [.. submissions.Where(submission => !replaced.ContainsKey(submission.Name))]);
        _others = named.SelectMany(claims => claims.Where(claim => claim.Kind == ClaimKind.Shared || replaced.ContainsKey(claims.Key)))
            .ToLookup(claim => claim.Member.Login, claim => claim.Submission.Name);
        foreach (var one in cases)
            foreach (string name in one.Rows.Where(name => !_counted.Contains(name))) _cases.TryAdd(name, one);
        var unknown = submissions.Where(one => _cases.ContainsKey(one.Name) && one.MayHaveWork)
            .Where(one => named[one.Name].All(claim => claim.Kind == ClaimKind.Guess)).ToList();
        (MayHaveWork, _stranger) = (unknown.Count > 0, unknown.Find(submission => !named.Contains(submission.Name)));
        RosterStudent[] absent = [.. rivals.Where(one => one.Claims.Count == 0 && one.Member.IsEnrolled).Select(one => one.Member)];
        if (!MayHaveWork && (teams.CaseOf(absent) ?? CaseOf(absent)) is { } missing) cases.Add(missing);
        Unresolved = cases;
        var waiting = cases.SelectMany(one => one.Members ?? [], (one, member) => (Member: member, Case: (OpenQuestion?)one));
        Others = [.. waiting.UnionBy(absent.Select(member => (Member: member, Case: (OpenQuestion?)null)), one => one.Member.Login)];
        Notes = [.. NotesOn(named), .. teams.Notes()];
    }

    /// <summary>The students.</summary>
    public Roster Roster { get; }

    /// <summary>The submissions to grade.</summary>
    public IReadOnlyList<ClassSubmission> Submissions { get; }

    /// <summary>The names of the submissions that are not graded because another one counts, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Replaced { get; }

    /// <summary>The students of the roster for whom no submission counts, each with the case that they wait for, if any.</summary>
    public IReadOnlyList<(RosterStudent Member, OpenQuestion? Case)> Others { get; }

    /// <summary>Whether a submission's author is unknown, so that it may be that of any student without one.</summary>
    public bool MayHaveWork { get; }

    /// <summary>The cases that the instructor must decide.</summary>
    public IReadOnlyList<OpenQuestion> Unresolved { get; }

    /// <summary>Other things that the instructor should check before the class is graded, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the case that keeps a submission's points from counting; null if there is none.</summary>
    public OpenQuestion? CaseOf(string submission) => _cases.GetValueOrDefault(submission);

    /// <summary>Returns the students who get the submission's points, in the order of the roster.</summary>
    public IReadOnlyList<RosterStudent> Of(ClassSubmission submission) => [.. _counted[submission.Name].Select(claim => claim.Member)];

    /// <summary>Returns another submission that may have the work of a submission's students; null if there is none.</summary>
    public ClassSubmission? OtherWorkOf(ClassSubmission submission) => _counted[submission.Name]
        .Where(own => own.Kind != ClaimKind.Decided)
        .SelectMany(own => _claims[own.Member.Login].Where(claim => claim.Kind is ClaimKind.Shared or ClaimKind.Guess)
            .Select(claim => claim.Submission).Append(_stranger))
        .FirstOrDefault(other => other is { MayHaveWork: true } && other.Name != submission.Name);

    /// <summary>Returns the names of the replaced and the shared submissions of a student, apart from the one that counts.</summary>
    public IEnumerable<string> OthersOf(RosterStudent member) => _others[member.Login].Distinct();

    /// <summary>Returns a submission, and those in which other members of its team have handed in the same sources.</summary>
    public IEnumerable<ClassSubmission> CopiesOf(ClassSubmission submission) => _counted[submission.Name]
        .Where(own => own.Kind != ClaimKind.Decided).Select(own => _claims[own.Member.Login])
        .Where(claims => claims.Any(claim => claim.HasOneScore)).SelectMany(claims => claims)
        .Where(claim => claim.Kind <= ClaimKind.Teammate && Teams.WorkOf(claim.Submission) == Teams.WorkOf(submission))
        .Select(claim => claim.Submission).Prepend(submission).DistinctBy(one => one.Name);

    /// <summary>Returns the submissions that are not graded because a decision prefers this one, each with that decision.</summary>
    public IEnumerable<(ClassSubmission Other, Decision Decision)> OverruledBy(ClassSubmission submission) => _overruled[submission.Name];

    /// <summary>Returns the teammates whose times in the roster are about an overruled submission, and not the chosen one.</summary>
    public IReadOnlyList<RosterStudent> TimedOnlyBy(ClassSubmission overruled) => [.. _timedOnlyBy[overruled.Name]];

    /// <summary>Returns the reasons why a submission counts for its students.</summary>
    public IEnumerable<Claim> ClaimsOf(ClassSubmission submission) => _counted[submission.Name];

    private static bool Counts(List<Claim> claims) => claims is [{ Kind: < ClaimKind.Classmate }];

    // GitHub names a second repository 'raft-alice-1', and a browser a second download 'alice (1).zip'.
    private static bool AreCopies(ClassSubmission one, ClassSubmission other) =>
        $"{Names.Slug(one.Name)}-" is var first && $"{Names.Slug(other.Name)}-" is var second
        && (first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal));

    // A weaker claim competes if it is a teammate's, if it looks like a second copy, or if the stronger submission is only the skeleton.
    private static List<Claim> Strongest(List<Claim> claims)
    {
        if (claims.Count < 2) return claims;
        bool hasOneScore = claims.Exists(claim => claim.HasOneScore);
        claims = [.. claims.OrderBy(claim => claim.Kind).DistinctBy(claim => claim.Submission.Name)];
        if (claims[0].Kind == ClaimKind.Decided) return claims.FindAll(claim => claim.Kind == ClaimKind.Decided);
        // A member of a team may hand in only a report, and the instructor may add the files of a student who handed in a link.
        if (claims.Exists(claim => claim is { Kind: <= ClaimKind.Teammate, Submission.MayHaveWork: true }))
            claims.RemoveAll(claim => !claim.Submission.MayHaveWork);
        // Members who hand in the same work leave no choice. The earliest has it first.
        claims =
        [
            .. claims.GroupBy(claim => IsOfTeam(claim) || claim.Kind is ClaimKind.Teammate or ClaimKind.Classmate
                    ? Teams.WorkOf(claim.Submission)
                    : claim.Submission.Name)
                .Select(same => same.MinBy(claim => (claim.Kind, claim.Submission.First.IsLate, claim.Submission.First.At?.SortKey))!),
        ];
        var best = claims[0];
        return claims.FindAll(claim => claim.Kind == best.Kind || (IsOfTeam(claim) && claim.Submission.MayHaveWork)
            || (claim.Kind == ClaimKind.Guess && AreCopies(claim.Submission, best.Submission))
            || (best.Submission.IsUnchanged && !claim.Submission.IsUnchanged));

        bool IsOfTeam(Claim claim) => claim.HasOneScore || (hasOneScore && claim.Kind <= ClaimKind.Teammate);
    }

    private static bool IsOfTestStudent(IEnumerable<Claim> claims) =>
        claims.All(claim => claim is { Member.IsTest: true, Kind: ClaimKind.Own });

    // A later 'counts' replaces an earlier answer. A login that is given to two submissions may be a slip, so it raises a question.
    private static IEnumerable<(ClassSubmission Other, ClassSubmission Chosen)> Overruled(
        IEnumerable<IEnumerable<Claim>> named, List<Claim> all, Decisions decisions)
    {
        var decided = all.Where(claim => claim.Kind == ClaimKind.Decided).OrderByDescending(claim => RoundOf(claim.Submission))
            .ToLookup(claim => claim.Member.Login, claim => claim.Submission);
        return named.Where(claims => claims.All(IsOverruled)).Select(claims => claims.First())
            .Select(claim => (claim.Submission, decided[claim.Member.Login].First()));

        int RoundOf(ClassSubmission submission) => decisions.ChoiceOf(submission)?.Round ?? 0;

        bool Replaces(ClassSubmission chosen, ClassSubmission other) =>
            RoundOf(chosen) > RoundOf(other) && decisions.ChoiceOf(chosen) is { NamesStudents: false } or { Choices: > 1 };

        bool IsOverruled(Claim claim) => claim.Kind == ClaimKind.Decided
            ? decided[claim.Member.Login].Any(chosen => Replaces(chosen, claim.Submission))
            : decided[claim.Member.Login].Any(chosen => claim.Kind != ClaimKind.Guess || AreCopies(chosen, claim.Submission));
    }

    // The download may be older than the roster, or incomplete.
    private static OpenQuestion? CaseOf(RosterStudent[] absent)
    {
        var listed = Array.FindAll(absent, member => member.ListedTime() is not null);
        string names = NameList.Of(listed.Select(member => member.Label));
        return listed.Length == 0 ? null : new OpenQuestion(
            QuestionKind.Author,
            $"the roster has a submission time, but the download has no files, for {names}",
            $"download the submissions again, or set these students' scores in {ResultsLayout.Adjustments}",
            [],
            listed);
    }

    private static OpenQuestion CaseOf(List<Claim> claims, IReadOnlyList<RosterStudent> members, Teams teams)
    {
        string[] names = [.. claims.Select(claim => claim.Submission.Name)];
        string who = NameList.Of(members.Select(member => member.Label), " and ");
        string has = claims.Exists(claim => claim.Kind >= ClaimKind.Teammate) ? "may have" : members.Count == 1 ? "has" : "have";
        var (problem, fix) = claims.Find(claim => claim.Kind == ClaimKind.Classmate) is { } classmate
            ? ($"{who} may share the points of {classmate.Submission.Name}, but {classmate.By}", teams.Fix)
            : claims is [var guess] ? (guess.By, Confirm) : ($"{who} {has} several submissions: {NameList.Of(names)}", Choose);
        return new OpenQuestion(QuestionKind.Author, problem, fix, names, members);
    }

    private static OpenQuestion CaseOf(ClassSubmission submission, List<Claim> claims)
    {
        string problem = submission.Doubt is { } doubt ? $"{submission.Name} {doubt}"
            : claims.Count == 0 ? $"{submission.Name} is not on the roster"
            : claims.Find(claim => claim.Kind == ClaimKind.Guess)?.By ?? $"{submission.Name} counts for no student, because each of its authors has another submission";
        string fix = claims.Count == 0 ? $"add the student to the roster, or, {Confirm}" : Confirm;
        return new OpenQuestion(QuestionKind.Author, problem, fix, [submission.Name]);
    }

    private IEnumerable<string> NotesOn(ILookup<string, Claim> named)
    {
        var shared = Submissions.Where(submission => submission.Authors.Count > 1 && submission.Doubt is null).ToList();
        if (Roster.Members.Count == 0)
        {
            return NameList.Note(
                "Only the first author of these submissions has a row in the gradebook; --roster FILE adds the others",
                shared.Select(submission => submission.Name));
        }

        var strangers = shared.Where(submission => _counted[submission.Name].Any(claim => claim.Kind != ClaimKind.Decided))
            .SelectMany(
                submission => submission.Authors.Except(named[submission.Name].Select(claim => claim.Author)), (submission, author) => $"{author!.Label} ({submission.Name})");
        var notes = NameList.Note("These authors of shared submissions are not on the roster, and get no points", strangers);
        return _cases.Count * 2 <= Submissions.Count || _stranger is null ? notes : notes.Append(
            "Most submissions match no student, so the download may have a layout that Labs doesn't know. If so, put each student's "
            + $"files into a folder that is named after the login, as in class/{Roster.Members[0].Login}, and grade the folder class.");
    }
}
