namespace Labs.Grader.Classes;

/// <summary>Matches the authors that a submission names against the roster, to find the students who may get its points.</summary>
/// <remarks>
/// <para>Each match becomes a <see cref="Claim"/>. Points must never go to the wrong student, so weak or contradictory evidence gives only
/// a <see cref="ClaimKind.Guess"/>, which the instructor has to confirm. Teammates are added later, by <see cref="Teams"/>.</para>
/// <para>If the instructor has named the students in <c>decisions.csv</c>, there is no search. Otherwise, each author is matched by the
/// first of these that fits:</para>
/// <list type="number">
/// <item>a student's id or whole name, such as 'arivera' or 'Ana Rivera';</item>
/// <item>a group's name, such as 'team7', which stands for all its members;</item>
/// <item>parts of the name, as in '4006831_Ana Rivera_final';</item>
/// <item>a similar name, such as 'Ana María Rivera' for 'Ana Rivera', which gives only a guess.</item>
/// </list>
/// <para>There are two exceptions to this order if the name is a group's; see <c>ClaimsOfAuthor</c>.</para>
/// </remarks>
/// <param name="submissions">All submissions of the class. Together they reveal naming habits, such as putting the family name
/// first.</param>
internal sealed class AuthorSearch(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions decisions)
{
    private readonly NamePartSearch _partSearch = new(roster, submissions);

    // Whether most authors' names have their words in another order than on the roster. If so, 'Rivera Ana' fully matches 'Ana Rivera'.
    private readonly bool _areNamesReordered = roster.Index.AreMostReordered(submissions.SelectMany(submission => submission.Authors));

    /// <summary>Returns a claim for each student whom a submission names, or may name.</summary>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public IReadOnlyList<Claim> ClaimsOf(ClassSubmission submission)
    {
        if (decisions.AboutStudentsOf(submission) is { } decision)
        {
            var decided = DecidedStudents.Resolve(decision, roster, submissions);
            return [.. decided.Select(member => new Claim(submission, member, ClaimKind.Decided) { MatchedBy = Decisions.FileName })];
        }

        Claim[] claims = [.. submission.Authors.SelectMany(author => ClaimsOfAuthor(submission, author))];
        // If the submission itself is in doubt, for example because its file name is ambiguous, no match can be certain.
        if (submission.Doubt is { } doubt)
            return [.. claims.Select(claim => claim with { Kind = ClaimKind.Guess, Doubt = $"{submission.Name} {doubt}" })];

        // ChoiceOfWhole finds a 'counts' that the instructor has written beside the submission. That confirms a single guess or a set of
        // certain claims, but it can't tell which of several guessed students is meant.
        bool areStudentsClear = claims.Length == 1 || claims.All(claim => claim.IsCertain);
        if (areStudentsClear && decisions.ChoiceOfWhole(submission) is not null)
            return [.. claims.Select(claim => claim with { Kind = ClaimKind.Decided, MatchedBy = Decisions.FileName, IsChosen = true })];

        return claims;
    }

    private IEnumerable<Claim> ClaimsOfAuthor(ClassSubmission submission, Person author)
    {
        // Label is the author's name, or else an id. The list is empty if no group is called that.
        var group = roster.MembersOfGroup(author.Label);

        // A learning platform gives a name and ids of known kinds, whereas a folder's name is one text that may be a name or any id. If a
        // platform's name is a group's, the ids may just be the uploader's, so the group is tried before them.
        bool isFolderName = author.HasUntypedId;
        if (group.Count > 0 && !isFolderName && !IsNamedLikeStudent(author))
            return ClaimsOfPlatformGroup(submission, author, group);

        // Step 1. A match is certain if it has exactly one candidate, and nothing speaks against that candidate.
        var match = roster.Index.Find(author, _areNamesReordered);
        if (match.Candidates.Count == 0)
            return group.Count > 0 ? ClaimsOfGroup(submission, group) : ClaimsOfMatch(submission, author, FindLoosely(author));

        // A folder '7' may be that of a group, or of a student with this id. If the student is not in that group, all of them are guesses.
        if (group.Count > 0 && isFolderName && IsStudentOutside(group, match))
            return Guesses(submission, author, [.. match.Candidates, .. group], "a student and a group have this name");

        // Only a number matches, and the names share just one word, as the names of relatives do. That is too weak to trust.
        if (match is { IsCertain: true, RestsOnNumber: true })
            return Guesses(submission, author, match.Candidates, $"the {match.MatchedBy} matches, but the name differs");

        return ClaimsOfMatch(submission, author, match);
    }

    // Whether the author's name alone, without the ids, matches a student.
    private bool IsNamedLikeStudent(Person author) => roster.Index.Find(author with { Ids = [] }).Candidates.Count > 0;

    // A platform may give a group's name together with the id of the member who uploaded the work. If that id belongs to a student outside
    // the group, the evidence is contradictory, and everyone involved is only a guess.
    private IEnumerable<Claim> ClaimsOfPlatformGroup(ClassSubmission submission, Person author, IReadOnlyList<RosterStudent> group)
    {
        var uploader = roster.Index.Find(author with { Name = "" }, _areNamesReordered);
        return IsStudentOutside(group, uploader)
            ? Guesses(submission, author, [.. uploader.Candidates, .. group],
                $"the {uploader.MatchedBy} belongs to a student who is not in this group")
            : ClaimsOfGroup(submission, group);
    }

    private static bool IsStudentOutside(IReadOnlyList<RosterStudent> group, PersonMatch<RosterStudent> match) =>
        match.IsCertain && !group.Contains(match.Candidates[0]);

    private static IEnumerable<Claim> ClaimsOfGroup(ClassSubmission submission, IReadOnlyList<RosterStudent> group) =>
        group.Select(member => new Claim(submission, member, ClaimKind.Shared) { MatchedBy = "group" });

    // Steps 3 and 4 of the search.
    private PersonMatch<RosterStudent> FindLoosely(Person author)
    {
        var byParts = _partSearch.Find(author);
        return byParts.Candidates.Count > 0
            ? byParts
            : new(roster.Index.FindSimilar(author.Name), MatchedBy: "") { Doubt = "the name is only similar" };
    }

    private IEnumerable<Claim> ClaimsOfMatch(ClassSubmission submission, Person author, PersonMatch<RosterStudent> match)
    {
        if (!match.IsCertain)
            return Guesses(submission, author, match.Candidates, match.Doubt ?? $"they have the same {match.MatchedBy}");

        // If another row of the roster may be the same student, it is not clear which of the two gets the points.
        var student = match.Candidates[0];
        if (student.PossibleDuplicate is var (otherLogin, doubt))
            return Guesses(submission, author, [student, .. roster.Members.Where(member => member.Login == otherLogin)], doubt);

        var kind = submission.Authors.Count == 1 ? ClaimKind.SoleAuthor : ClaimKind.Shared;
        return [new Claim(submission, student, kind) { MatchedBy = match.MatchedBy, Author = author }];
    }

    private static IEnumerable<Claim> Guesses(ClassSubmission submission, Person author, IReadOnlyList<RosterStudent> members, string why)
    {
        string doubt = $"{submission.Name} may be from {NameList.JoinShortened(members.Select(member => member.Label), " or ")}: {why}";
        return members.Select(member => new Claim(submission, member, ClaimKind.Guess) { Doubt = doubt, Author = author });
    }
}
