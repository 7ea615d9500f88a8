namespace Labs.Grader.Classes;

/// <summary>Identifies the author of a submission from a name such as '4006831_Ana Rivera_final', which matches the roster only in
/// parts.</summary>
/// <remarks>
/// <para>The name is usually that of a folder, but may also come from a learning platform such as Canvas. A <i>part</i> is a run of
/// consecutive words that the roster knows as an id, a student's name or a group's name. A part can match by accident: 'raft-li-wei' need
/// not be from the student with the login 'wei'. So a match is certain only if all parts fit the same student,
/// <see cref="PlatformRulesOut"/> has no objection, and one of these holds:</para>
/// <list type="bullet">
/// <item>The name begins with the student's e-mail address.</item>
/// <item>The name contains the student's number, and no other person's name.</item>
/// <item>The name contains the student's name together with an id or a group.</item>
/// </list>
/// <para>Any weaker match has a <c>Doubt</c>, a reason that makes the grader ask the instructor instead of giving points.</para>
/// </remarks>
/// <param name="submissions">All submissions of the class. A word that most of their names share is unlikely to name an author.</param>
internal sealed class NamePartSearch(Roster roster, IReadOnlyList<ClassSubmission> submissions)
{
    // Words that students add to a folder's name, in English, German and Chinese. They must not be mistaken for a person's name. Keep them
    // in lowercase, because NameText.Words returns lowercase words.
    private static readonly string[] Fillers =
        "lab labs assignment project hw homework submission solution final version new copy code src abgabe aufgabe 实验 作业 實驗 作業".Split(' ');

    // The words that occur in the names of most submissions, such as the name of the course or the lab.
    private readonly Lazy<HashSet<string>> _commonWords = new(() =>
    [
        .. submissions.SelectMany(submission => NameText.Words(submission.Name).Distinct()).CountBy(word => word)
            .Where(word => word.Value > 1 && word.Value * 2 > submissions.Count).Select(word => word.Key),
    ]);

    /// <summary>Returns the students to whom the parts of an author's name point; the match is empty if the roster knows no part.</summary>
    public PersonMatch<RosterStudent> Find(Person author)
    {
        var parts = FindKnownParts(author.Label);
        RosterStudent[] mentioned = [.. parts.SelectMany(part => part.Students).Distinct()];
        var fittingAll = Array.FindAll(mentioned, student => parts.TrueForAll(part => part.Fits(student)));
        if (fittingAll is [var only] && !PlatformRulesOut(author, parts, only) && MatchByEvidence(author.Label, parts, only) is { } match)
            return match;

        RosterStudent[] possible = [.. mentioned.Union(parts.SelectMany(part => part.GroupMembers))];
        return new(possible, MatchedBy: "") { Doubt = "only part of its name matches" };
    }

    // Returns the parts from left to right. A part inside a longer part is dropped: in 'lab-2-d-bo', the login 'd-bo' hides the login 'bo'.
    // Numbers with fewer than five digits, such as this '2', could mean anything, and are skipped.
    private List<Part> FindKnownParts(string name)
    {
        var parts = (
            // WordRanges lists runs of consecutive words: 'raft', 'raft-ana' and 'ana' in 'raft-ana'.
            from place in NameText.WordRanges(name)
            let text = name[place]
            where !NameText.IsShortNumber(text) && roster.Knows(text)
            let match = roster.Index.Find(Person.FromNameOrId(text), mayBeReordered: true)
            let isName = match is { MatchedBy: PersonIndex<RosterStudent>.ByName, Candidates.Count: > 0 }
            select new Part(place, text, match.Candidates, roster.MembersOfGroup(text), isName)).ToList();
        return parts.FindAll(part => !parts.Exists(part.IsInside));
    }

    // Whether a match is ruled out by the stricter rules for an author whose name and ids come from a learning platform.
    private static bool PlatformRulesOut(Person author, List<Part> parts, RosterStudent student)
    {
        // Students add words to a folder's name, but a platform adds none. So the parts must cover the whole of a name from a platform.
        // Only a folder's name yields an untyped id, which may be a login, a number or any other kind of id.
        bool isFolderName = author.HasUntypedId;
        if (!isFolderName
            && string.Concat(parts.Select(part => NameText.LettersAndDigits(part.Text))) != NameText.LettersAndDigits(author.Label))
            return true;

        // This search runs only after the author's ids have matched nobody. So if the roster has an id from the same platform for this
        // student, the two ids differ, and the author is somebody else.
        return author.Ids.Any(id => id.IsOfPlatform && student.Person.IdOf(id.Kind) is not null);
    }

    // Checks the three cases in the class's comment. Returns null if the parts are too weak to identify the student, and a match with a
    // doubt if the student's number stands beside another name.
    private PersonMatch<RosterStudent>? MatchByEvidence(string name, List<Part> parts, RosterStudent student)
    {
        if (parts[0].IsAddressAtStart)
            return new([student], MatchedBy: "e-mail address");

        bool hasNumber = parts.Exists(part => part.Text.All(char.IsAsciiDigit));
        bool hasNameAndId = parts.Exists(earlier => parts.Exists(earlier.IsConfirmedBy));
        if (!hasNumber && !hasNameAndId)
            return null;

        // A single mistyped digit can give another student's number, so the words beside a number must not be somebody else's name.
        bool nameDiffers = !parts.Exists(part => part.IsName) && HasOtherName(name, student);
        return new([student], MatchedBy: parts.Count > 1 ? "id and name" : "student number")
        {
            Doubt = nameDiffers ? "the student number matches, but the name differs" : null,
        };
    }

    // Whether the text seems to name somebody other than the student.
    private bool HasOtherName(string text, RosterStudent student)
    {
        string[] words = Array.FindAll(NameText.Words(text), word => MayBeName(word, student));
        var similarity = PersonNames.Compare(string.Join(' ', words), student.Person.Name);

        // Different means that the names share no word. Partly means that they share only some: 'Eve Rivera' is not Ana Rivera.
        if (words is not [var only])
            return similarity is NameSimilarity.Different or NameSimilarity.Partly;

        // A single ASCII word may be anything, so it counts as a name only if it occurs in some name on the roster. A single word in
        // another script, such as Chinese, can be a full name.
        return similarity == NameSimilarity.Different && (!char.IsAscii(only[0]) || roster.Index.HasWord(only));
    }

    private bool MayBeName(string word, RosterStudent student)
    {
        bool isStudentsId = student.Person.Ids.Any(id => id.Value.Equals(word, StringComparison.OrdinalIgnoreCase));
        if (isStudentsId || word.Any(char.IsDigit) || IsFiller(word))
            return false;

        // A common word is probably the course's or the lab's name, unless it occurs in a student's name.
        return !_commonWords.Value.Contains(word) || roster.Index.HasWord(word);
    }

    // Chinese has no spaces between words, so a Chinese filler also counts inside a longer word, as in '实验二' (lab two).
    private static bool IsFiller(string word) =>
        Fillers.Any(filler => char.IsAscii(filler[0]) ? word == filler : word.Contains(filler, StringComparison.Ordinal));

    /// <summary>A run of consecutive words in a name that the roster knows.</summary>
    /// <param name="Place">The range of characters that the words take up in the name.</param>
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

        // Two parts are independent evidence if they don't overlap, exactly one of them is a student's name, and the other is not just that
        // name spelled as a login, like 'anarivera' beside 'Ana Rivera'.
        public bool IsConfirmedBy(Part later) =>
            Place.End.Value <= later.Place.Start.Value && IsName != later.IsName
                && NameText.LettersAndDigits(Text) != NameText.LettersAndDigits(later.Text);
    }
}
