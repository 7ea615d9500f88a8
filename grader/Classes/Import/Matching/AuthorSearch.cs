namespace Labs.Grader.Classes;

/// <summary>Finds the students of the roster that a submission names. Their teammates are added later, by <see cref="Teams"/>.</summary>
/// <remarks>A decision that names the students replaces the search. Otherwise the first of these that fits an author is taken:
/// <list type="number">
/// <item>a student's id or whole name, such as 'arivera' or 'Ana Rivera';</item>
/// <item>a group's name, such as 'team7', which stands for all its members;</item>
/// <item>parts of the name, as in '4006831_Ana Rivera_final';</item>
/// <item>a similar name, such as 'Ana María Rivera' for 'Ana Rivera', which gives only a guess.</item>
/// </list>
/// There are two exceptions. If a platform writes a group's name beside one member's id, the submission counts for the group. If a folder's
/// name fits both a group and a student outside that group, all these students are only guesses.</remarks>
/// <param name="submissions">All submissions, which show the order of the words in their names.</param>
internal sealed class AuthorSearch(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions decisions)
{
    private readonly NamePartSearch _partSearch = new(roster, submissions);
    private readonly bool _areNamesReordered = roster.Index.AreMostReordered(submissions.SelectMany(submission => submission.Authors));

    /// <summary>Lists the students that a submission names, or may name.</summary>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public IReadOnlyList<Claim> ClaimsOf(ClassSubmission submission)
    {
        if (decisions.AboutStudentsOf(submission) is { } decision)
        {
            var decided = DecidedStudents.Of(decision, roster);
            return [.. decided.Select(member => new Claim(submission, member, ClaimKind.Decided) { By = Decisions.FileName })];
        }

        Claim[] claims = [.. submission.Authors.SelectMany(author => ClaimsOfAuthor(submission, author))];
        if (submission.Doubt is { } doubt)
            return [.. claims.Select(claim => claim with { Kind = ClaimKind.Guess, Doubt = $"{submission.Name} {doubt}" })];

        // The word 'counts' confirms a single guess, but it can't say which of several students is meant.
        bool areStudentsClear = claims.Length == 1 || claims.All(claim => claim.IsCertain);
        if (areStudentsClear && decisions.ChoiceOfWhole(submission) is not null)
            return [.. claims.Select(claim => claim with { Kind = ClaimKind.Decided, By = Decisions.FileName, IsChosen = true })];

        return claims;
    }

    private IEnumerable<Claim> ClaimsOfAuthor(ClassSubmission submission, Person author)
    {
        var group = roster.Group(author.Label);
        bool isFolderName = author.HasUntypedId;
        if (group.Count > 0 && !isFolderName && !HasStudentsName(author))
            return ClaimsOfPlatformGroup(submission, author, group);

        var match = roster.Index.Find(author, _areNamesReordered);
        if (match.Rows.Count == 0)
            return group.Count > 0 ? ClaimsOfGroup(submission, group) : ClaimsOfMatch(submission, author, FindLoosely(author));

        // A folder '7' may be that of a group, or of a student with this id.
        if (group.Count > 0 && isFolderName && IsOutside(group, match))
            return Guesses(submission, author, [.. match.Rows, .. group], "a student and a group have this name");

        if (match is { IsCertain: true, RestsOnNumber: true })
            return Guesses(submission, author, match.Rows, $"the {match.By} matches, but the name differs");

        return ClaimsOfMatch(submission, author, match);
    }

    private bool HasStudentsName(Person author) => roster.Index.Find(author with { Ids = [] }).Rows.Count > 0;

    // A platform may write a group's name beside the id of the member who handed in. That id must not be an outsider's.
    private IEnumerable<Claim> ClaimsOfPlatformGroup(ClassSubmission submission, Person author, IReadOnlyList<RosterStudent> group)
    {
        var uploader = roster.Index.Find(author with { Name = "" }, _areNamesReordered);
        return IsOutside(group, uploader)
            ? Guesses(submission, author, [.. uploader.Rows, .. group], $"the {uploader.By} belongs to a student who is not in this group")
            : ClaimsOfGroup(submission, group);
    }

    private static bool IsOutside(IReadOnlyList<RosterStudent> group, PersonMatch<RosterStudent> match) =>
        match.IsCertain && !group.Contains(match.Rows[0]);

    private static IEnumerable<Claim> ClaimsOfGroup(ClassSubmission submission, IReadOnlyList<RosterStudent> group) =>
        group.Select(member => new Claim(submission, member, ClaimKind.Shared) { By = "group" });

    private PersonMatch<RosterStudent> FindLoosely(Person author)
    {
        var byParts = _partSearch.Find(author);
        return byParts.Rows.Count > 0 ? byParts : new(roster.Index.FindSimilar(author.Name), By: "") { Doubt = "the name is only similar" };
    }

    private IEnumerable<Claim> ClaimsOfMatch(ClassSubmission submission, Person author, PersonMatch<RosterStudent> match)
    {
        if (!match.IsCertain)
            return Guesses(submission, author, match.Rows, match.Doubt ?? $"they have the same {match.By}");

        // If another row of the roster may be the same student, it is not clear which of the two gets the points.
        var student = match.Rows[0];
        if (student.PossibleDuplicate is var (otherLogin, doubt))
            return Guesses(submission, author, [student, .. roster.Members.Where(member => member.Login == otherLogin)], doubt);

        var kind = submission.Authors.Count == 1 ? ClaimKind.SoleAuthor : ClaimKind.Shared;
        return [new Claim(submission, student, kind) { By = match.By, Author = author }];
    }

    private static IEnumerable<Claim> Guesses(ClassSubmission submission, Person author, IReadOnlyList<RosterStudent> members, string why)
    {
        string doubt = $"{submission.Name} may be from {NameList.Of(members.Select(member => member.Label), " or ")}: {why}";
        return members.Select(member => new Claim(submission, member, ClaimKind.Guess) { Doubt = doubt, Author = author });
    }
}
