namespace Labs.Grader.Classes;

/// <summary>Finds the student in a name of which the roster knows only some parts, such as '4006831_Ana Rivera_final'.</summary>
/// <remarks>All known parts must fit the same student. The match can then be certain in three cases: the name begins with the student's
/// e-mail address; it contains the student's number, and no other person's name; or it contains the student's name beside an id or a group.
/// A name that a platform wrote must not be rejected by <see cref="PlatformRulesOut"/>. Anything less is a guess: 'raft-li-wei' need not be
/// from the student with the login 'wei'.</remarks>
internal sealed class NamePartSearch(Roster roster, IReadOnlyList<ClassSubmission> submissions)
{
    // Words that students add to the name of a folder, and that are nobody's name.
    private static readonly string[] Fillers =
        "lab labs assignment project hw homework submission solution final version new copy code src abgabe aufgabe 实验 作业 實驗 作業".Split(' ');

    // The words that most submissions have in their names, such as the course's or the lab's.
    private readonly Lazy<HashSet<string>> _commonWords = new(() =>
    [
        .. submissions.SelectMany(submission => Names.Words(submission.Name).Distinct()).CountBy(word => word)
            .Where(word => word.Value > 1 && word.Value * 2 > submissions.Count).Select(word => word.Key),
    ]);

    /// <summary>Finds the students whom the parts of an author's name may stand for; the match has no rows if no part is known.</summary>
    public PersonMatch<RosterStudent> Find(Person author)
    {
        var parts = KnownPartsOf(author.Label);
        RosterStudent[] named = [.. parts.SelectMany(part => part.Students).Distinct()];
        var fittingAll = Array.FindAll(named, student => parts.TrueForAll(part => part.Fits(student)));
        if (fittingAll is [var only] && !PlatformRulesOut(author, parts, only) && MatchByEvidence(author.Label, parts, only) is { } match)
            return match;

        RosterStudent[] possible = [.. named.Union(parts.SelectMany(part => part.GroupMembers))];
        return new(possible, By: "") { Doubt = "only part of its name matches" };
    }

    // Only the longest parts count: in 'lab-2-d-bo', the login 'd-bo' hides the login 'bo'.
    private List<Part> KnownPartsOf(string name)
    {
        var parts = (
            from place in Names.PartsOf(name)
            let text = name[place]
            where !Names.IsShortNumber(text) && roster.Knows(text)
            let match = roster.Index.Find(Person.Called(text), mayBeReordered: true)
            let isName = match is { By: PersonIndex<RosterStudent>.ByName, Rows.Count: > 0 }
            select new Part(place, text, match.Rows, roster.Group(text), isName)).ToList();
        return parts.FindAll(part => !parts.Exists(part.IsInside));
    }

    private static bool PlatformRulesOut(Person author, List<Part> parts, RosterStudent student)
    {
        // Students add words to a folder's name, but a platform adds none. So the parts must make up all of a name that it has written.
        bool isFolderName = author.HasUntypedId;
        if (!isFolderName && string.Concat(parts.Select(part => Names.Letters(part.Text))) != Names.Letters(author.Label))
            return true;

        // If the roster has the student's id on this platform, that id would have matched.
        return author.Ids.Any(id => id.IsOfPlatform && student.Person.IdOf(id.Kind) is not null);
    }

    // Returns null if the parts are too little to identify the student.
    private PersonMatch<RosterStudent>? MatchByEvidence(string name, List<Part> parts, RosterStudent student)
    {
        if (parts[0].IsAddressAtStart)
            return new([student], "e-mail address");

        bool hasNumber = parts.Exists(part => part.Text.All(char.IsAsciiDigit));
        bool hasNameAndId = parts.Exists(part => parts.Exists(part.IsConfirmedBy));
        if (!hasNumber && !hasNameAndId)
            return null;

        // A wrong digit leads to another student, so the words beside a number must not be somebody else's name.
        bool nameDiffers = !parts.Exists(part => part.IsName) && HasOtherName(name, student);
        return new([student], parts.Count > 1 ? "id and name" : "student number")
        {
            Doubt = nameDiffers ? "the student number matches, but the name differs" : null,
        };
    }

    // For example, '4006831_Eve Rivera' has another name than that of Ana Rivera.
    private bool HasOtherName(string text, RosterStudent student)
    {
        string[] words = Array.FindAll(Names.Words(text), word => MayBeName(word, student));
        var likeness = PersonNames.Compare(string.Join(' ', words), student.Person.Name);
        if (words is not [var only])
            return likeness is Likeness.Different or Likeness.Partly;

        // A single word in ASCII may be anything, unless somebody on the roster has it as a name.
        return likeness == Likeness.Different && (!char.IsAscii(only[0]) || roster.Index.HasWord(only));
    }

    private bool MayBeName(string word, RosterStudent student)
    {
        bool isStudentsId = student.Person.Ids.Any(id => id.Value.Equals(word, StringComparison.OrdinalIgnoreCase));
        if (isStudentsId || word.Any(char.IsDigit) || IsFiller(word))
            return false;

        return !_commonWords.Value.Contains(word) || roster.Index.HasWord(word);
    }

    // Chinese has no spaces, so its fillers count inside a word, too, as in '实验二'.
    private static bool IsFiller(string word) =>
        Fillers.Any(filler => char.IsAscii(filler[0]) ? word == filler : word.Contains(filler, StringComparison.Ordinal));

    /// <summary>Some consecutive words of a name that the roster knows.</summary>
    /// <param name="Students">The students who have the words as their id or name.</param>
    /// <param name="GroupMembers">The members of the group that has the words as its name.</param>
    /// <param name="IsName">Whether the words are a student's name, rather than an id or a group's name.</param>
    private sealed record Part(
        Range Place, string Text, IReadOnlyList<RosterStudent> Students, IReadOnlyList<RosterStudent> GroupMembers, bool IsName)
    {
        public bool IsAddressAtStart => Place.Start.Value == 0 && Text.Contains('@')
            && Students is [var owner] && Text.Equals(owner.Email, StringComparison.OrdinalIgnoreCase);

        public bool Fits(RosterStudent student) => Students.Contains(student) || GroupMembers.Contains(student);

        public bool IsInside(Part outer) =>
            !outer.Place.Equals(Place) && outer.Place.Start.Value <= Place.Start.Value && Place.End.Value <= outer.Place.End.Value;

        // Two parts confirm each other if they don't overlap, exactly one of them is a name, and the other doesn't just repeat it.
        public bool IsConfirmedBy(Part later) =>
            Place.End.Value <= later.Place.Start.Value && IsName != later.IsName && Names.Letters(Text) != Names.Letters(later.Text);
    }
}
