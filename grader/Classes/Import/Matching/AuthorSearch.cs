using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds the students of the roster that a submission names.</summary>
/// <param name="roster">The roster.</param>
/// <param name="submissions">All submissions, which show the order of the words in their names.</param>
/// <param name="decisions">The instructor's decisions.</param>
internal sealed class AuthorSearch(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions decisions)
{
    private static readonly string[] Fillers =
        "lab labs assignment project hw homework submission solution final version new copy code src abgabe aufgabe 实验 作业 實驗 作業".Split(' ');

    // The words that many names have, such as the course's or the lab's.
    private readonly Lazy<HashSet<string>> _common = new(() =>
    [
        .. submissions.SelectMany(submission => Names.Words(submission.Name).Distinct()).CountBy(word => word)
            .Where(word => word.Value > 1 && word.Value * 2 > submissions.Count).Select(word => word.Key),
    ]);

    private readonly bool _areTurned = roster.Index.AreTurned(submissions.SelectMany(submission => submission.Authors));

    /// <summary>Lists the students that a submission names, or may name.</summary>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public IReadOnlyList<Claim> ClaimsOf(ClassSubmission submission)
    {
        if (decisions.Of(submission) is { } decision)
            return [.. Decided(decision).Select(member => new Claim(submission, member, ClaimKind.Decided, Decisions.FileName))];
        Claim[] claims = [.. submission.Authors.SelectMany(author => ClaimsOf(submission, author))];
        if (submission.Doubt is { } doubt) return [.. claims.Select(claim => claim with { Kind = ClaimKind.Guess, By = $"{submission.Name} {doubt}" })];
        return decisions.ChoiceOf(submission) is not null && (claims.Length == 1 || claims.All(claim => claim.Kind != ClaimKind.Guess))
            ? [.. claims.Select(claim => claim with { Kind = ClaimKind.Decided, By = Decisions.FileName, IsChosen = true })]
            : claims;
    }

    private IEnumerable<Claim> ClaimsOf(ClassSubmission submission, Person author)
    {
        var group = roster.Group(author.Label);
        // A platform may write a group's name beside the id of the member who handed in.
        bool isGroups = group.Count > 0 && author.IdOf(IdKind.Any) is null && roster.Index.Find(author with { Ids = [] }).Rows.Count == 0;
        var match = roster.Index.Find(isGroups ? author with { Name = "" } : author, _areTurned);
        if (isGroups && match.IsCertain && !group.Contains(match.Rows[0]))
            return Guesses(submission, author, [.. match.Rows, .. group], $"the {match.By} belongs to a student who is not in this group");
        if (isGroups) match = new([], "");
        if (match.Rows.Count == 0 && group.Count > 0) return group.Select(member => new Claim(submission, member, ClaimKind.Shared, "group"));
        // A folder '7' may be that of a group, or of a student with this id.
        if (match.IsCertain && group.Count > 0 && !group.Contains(match.Rows[0]) && author.IdOf(IdKind.Any) is not null)
            return Guesses(submission, author, [.. match.Rows, .. group], "a student and a group have this name");
        if (match is { IsCertain: true, RestsOnNumber: true })
            match = match with { Doubt = $"the {match.By} matches, but the name differs" };
        if (match.Rows.Count == 0) match = InParts(author);
        if (match.Rows.Count == 0) match = new(roster.Index.Similar(author.Name), "") { Doubt = "the name is only similar" };
        if (match is { IsCertain: true, Rows: [{ PossibleDuplicate: var (login, doubt) }] })
            return Guesses(submission, author, [.. match.Rows, .. roster.Members.Where(member => member.Login == login)], doubt);
        var kind = submission.Authors.Count == 1 ? ClaimKind.Own : ClaimKind.Shared;
        return match.IsCertain
            ? [new Claim(submission, match.Rows[0], kind, match.By) { Author = author }]
            : Guesses(submission, author, match.Rows, match.Doubt ?? $"they have the same {match.By}");
    }

    private static IEnumerable<Claim> Guesses(ClassSubmission submission, Person author, IReadOnlyList<RosterStudent> members, string why)
    {
        string problem = $"{submission.Name} may be from {NameList.Of(members.Select(member => member.Label), " or ")}: {why}";
        return members.Select(member => new Claim(submission, member, ClaimKind.Guess, problem) { Author = author });
    }

    // A name such as '4006831_Ana Rivera_final' identifies a student by a long number, by two parts that agree, or by an
    // address at its start.
    private PersonMatch<RosterStudent> InParts(Person author)
    {
        string name = author.Label;
        var parts = (
            from place in Names.PartsOf(name)
            let text = name[place]
            where Names.IsTelling(text) && roster.Knows(text)
            let match = roster.Index.Find(Person.Called(text), isTurned: true)
            select new Part(
                place, text, match.Rows, roster.Group(text), match is { By: PersonIndex<RosterStudent>.ByName, Rows.Count: > 0 })
        ).ToList();
        parts = [.. parts.Where(part => !parts.Exists(other => !other.Place.Equals(part.Place) && Contains(other.Place, part.Place)))];
        RosterStudent[] named = [.. parts.SelectMany(part => part.Rows).Distinct()];
        RosterStudent[] inAll =
            [.. named.Where(member => parts.TrueForAll(part => part.Rows.Contains(member) || part.Group.Contains(member)))];
        bool isAddress = parts is [{ Place.Start.Value: 0, Rows: [var owner] } first, ..] && first.Text.Contains('@')
            && first.Text.Equals(owner.Email, StringComparison.OrdinalIgnoreCase);
        bool isEnough = isAddress || parts.Exists(part => part.Text.All(char.IsAsciiDigit) || parts.Exists(part.Confirms));
        // Students add words to a folder's name, but a platform adds none.
        isEnough &= author.IdOf(IdKind.Any) is not null
            || string.Concat(parts.Select(part => Names.Letters(part.Text))) == Names.Letters(name);
        // If the roster has the platform's ids, they would have matched.
        if (inAll is [var only] && isEnough && !author.Ids.Any(id => id.IsOfPlatform && only.Person.IdOf(id.Kind) is not null))
        {
            return new PersonMatch<RosterStudent>(inAll, isAddress ? "e-mail address" : parts.Count > 1 ? "id and name" : "student number")
            {
                Doubt = !isAddress && !parts.Exists(part => part.IsName) && HasOtherName(name, only)
                    ? "the student number matches, but the name differs"
                    : null,
            };
        }

        RosterStudent[] possible = [.. named.Union(parts.SelectMany(part => part.Group))];
        return new PersonMatch<RosterStudent>(possible, "") { Doubt = "only part of its name matches" };
    }

    // A wrong digit leads to another student, so the words beside a number must not be another student's name.
    private bool HasOtherName(string text, RosterStudent member)
    {
        string[] words =
        [
            .. Names.Words(text).Where(word => !word.Any(char.IsDigit)
                && !Fillers.Any(filler => word == filler || (!char.IsAscii(filler[0]) && word.Contains(filler, StringComparison.Ordinal)))
                && !member.Person.Ids.Any(id => id.Value.Equals(word, StringComparison.OrdinalIgnoreCase))
                && (!_common.Value.Contains(word) || roster.Index.HasWord(word))),
        ];
        var likeness = Names.Compare(string.Join(' ', words), member.Person.Name);
        return words is [var only]
            ? likeness == Likeness.Different && (!char.IsAscii(only[0]) || roster.Index.HasWord(only))
            : likeness is Likeness.Different or Likeness.Partly;
    }

    private static bool Contains(Range outer, Range inner) => outer.Start.Value <= inner.Start.Value && inner.End.Value <= outer.End.Value;

    private IEnumerable<RosterStudent> Decided(Decision decision)
    {
        char[] separators = decision.Students.Contains(';') ? [';'] : [',', ' '];
        string[] names = roster.Knows(decision.Students)
            ? [decision.Students]
            : decision.Students.Split(separators, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return names.SelectMany(name => Decided(decision, name)).Distinct();
    }

    private IReadOnlyList<RosterStudent> Decided(Decision decision, string name)
    {
        if (roster.Members.Count == 0) return [new RosterStudent(name, name, "", "", "")];
        var byId = roster.Members.Where(member => member.Login == name).ToArray() is [_] byLogin ? byLogin
            : roster.Index.Find(new Person("", [new(IdKind.Any, name)])).Rows;
        (string, IReadOnlyList<RosterStudent>)[] meanings =
        [
            .. byId.Select(member => ("an id of", new[] { member })),
            // A login is often made of a name that other students have, too.
            .. roster.Index.Find(new Person(name, [])).Rows.Where(member => byId.Count == 0 || member.Name == name)
                .Select(member => ("the name of", new[] { member })),
            .. roster.TeamsCalled(name).Select(team => ("the group of", team)),
        ];
        if (Meaning.Only(decision.Place, name, member => member.Label, meanings) is [_, ..] found) return found;
        string hint = Nearest.Hint(name, roster.Members.Select(member => member.Login), "add the student to it, or write 'ignore'");
        throw new InputException($"{decision.Place}: '{PlainText.Line(name)}' is not on the roster; {hint}");
    }

    // Some words of a name, and the students and the group that they fit.
    private sealed record Part(Range Place, string Text, IReadOnlyList<RosterStudent> Rows, IReadOnlyList<RosterStudent> Group, bool IsName)
    {
        public bool Confirms(Part later) =>
            Place.End.Value <= later.Place.Start.Value && IsName != later.IsName && Names.Letters(Text) != Names.Letters(later.Text);
    }
}

/// <summary>A reason why a submission may count for a student.</summary>
/// <param name="Submission">The submission.</param>
/// <param name="Member">The student.</param>
/// <param name="Kind">The strength of the reason.</param>
/// <param name="By">What fits, such as "login". For a guess, a sentence about what is unclear.</param>
internal sealed record Claim(ClassSubmission Submission, RosterStudent Member, ClaimKind Kind, string By)
{
    /// <summary>The student's name and ids in the download; null if it doesn't name the student.</summary>
    public Person? Author { get; init; }

    /// <summary>Whether the instructor says that the submission counts, which then holds for the student's team, too.</summary>
    public bool IsChosen { get; init; }

    /// <summary>Whether the student and the author must have one score, so that the student's own work doesn't come first.</summary>
    public bool HasOneScore { get; init; }
}

/// <summary>The reasons why a submission may count for a student, the strongest first.</summary>
internal enum ClaimKind
{
    /// <summary>The instructor says so.</summary>
    Decided,

    /// <summary>The student is the only author.</summary>
    Own,

    /// <summary>The student is one of several authors, or is in the group that the submission is named after.</summary>
    Shared,

    /// <summary>Another member of the student's team is an author.</summary>
    Teammate,

    /// <summary>Another member of the student's group is an author, but the group may be a tutorial.</summary>
    Classmate,

    /// <summary>The student may be an author.</summary>
    Guess,
}
