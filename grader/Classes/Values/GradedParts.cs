using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The parts of a lab that a batch grades. A gradebook may have a column for each, so this tells which columns fit.</summary>
/// <remarks>
/// <para>A column fits if its name mentions no part (see <see cref="PartMentions"/>). If it mentions parts, they must include the last
/// graded part, and no part that is not graded. The last two rows show the exceptions. For a lab 'raft' with the parts A to C:</para>
/// <code>
/// graded  column                 fits  why
/// B       Raft                   yes   It mentions no part.
/// B       Raft A+B               no    Part A is not graded.
/// B       Raft: Leader election  no    That is the title of part A.
/// B       Raft, week 1           no    That is the number of part A.
/// A, B    Raft B                 yes   The last graded part may stand for those before it, too.
/// B, C    Raft B                 no    The last graded part is missing.
/// B, C    Raft part 2            yes   It may be the lab's second assignment, with any parts. So may 'Project 2B'.
/// all     Lab 2A                 yes   A course that grades whole labs has letters for other reasons.
/// </code>
/// <para>That is <see cref="MayBeMeantBy"/>, the loose test for a column of scores. <see cref="AreNamedBy"/> is the strict one, after which
/// a column is no guess. <see cref="ClearlyNamedIn"/> only lists a heading's parts, as for a column of extensions.</para>
/// </remarks>
/// <param name="All">The lab's parts, in order.</param>
/// <param name="Graded">The names of those that the scores are for.</param>
/// <param name="IsWhole">Whether these are all parts that have points.</param>
internal sealed record GradedParts(IReadOnlyList<LabPart> All, IReadOnlyList<string> Graded, bool IsWhole)
{
    /// <summary>The parts of a lab about which nothing is known.</summary>
    public static readonly GradedParts Unknown = new([], [], IsWhole: true);

    private int PartsBeforeGraded => All.TakeWhile(part => !Graded.Contains(part.Name)).Count();

    /// <summary>Finds the parts for which some scenarios of a suite give points.</summary>
    public static GradedParts Of(Suite suite, IReadOnlyList<Scenario> scenarios)
    {
        string[] graded = [.. scenarios.Where(one => one.Points > 0).Select(one => one.Part).DefaultIfEmpty(scenarios[0].Part).Distinct()];
        return new(suite.Lab.Parts, graded, IsWhole: suite.Scenarios.All(one => one.Points == 0 || graded.Contains(one.Part)));
    }

    /// <summary>Whether a column's name has the letters of exactly the graded parts.</summary>
    public bool AreNamedBy(string name, string lab) =>
        Graded.Count > 0 && BelievedLetters(new PartMentions(name, lab, All)).ToHashSet().SetEquals(Graded);

    /// <summary>Whether a column fits the graded parts. Letters decide; only a name without any is searched for titles and
    /// numbers.</summary>
    public bool MayBeMeantBy(string name, string lab)
    {
        var mentions = new PartMentions(name, lab, All);
        string[] byLetter = BelievedLetters(mentions);
        if (byLetter.Length > 0)
        {
            // If one assignment has several parts, the letter of 'Project 2A' may count the assignments.
            bool mayCountAssignments = Graded.Count > 1 && mentions.HasLetterBehindNumber && !mentions.HasLetterBehindPartWord;
            return AreCoveredBy(byLetter) || (mayCountAssignments && MayNumberThisAssignment(byLetter));
        }

        if (IsWhole) return true;

        // Weeks may be counted from the term's start, so only a week that is too early for the graded parts says anything.
        string[] byNumber = mentions.ByNumber(lastWeek: PartsBeforeGraded);
        string[] byTitle = mentions.ByTitle();
        if (byTitle.Length > 0) return AreCoveredBy([.. byTitle, .. byNumber]);
        return byNumber.Length == 0 || AreCoveredBy(byNumber) || MayNumberThisAssignment(byNumber);
    }

    /// <summary>Lists the parts of a heading in which a letter follows 'part' or the lab's name, as in 'Extension (raft B)'.</summary>
    /// <returns>The parts; none for any other heading, whose letters may mean something else.</returns>
    public string[] ClearlyNamedIn(string heading, string lab)
    {
        var mentions = new PartMentions(heading, lab, All);
        return mentions.HasLetterBehindPartWord ? mentions.ByLetter() : [];
    }

    /// <summary>Whether a word of a heading is 'part', or the letter of a graded part.</summary>
    public bool IsWordForThem(string word) => PartMentions.IsPartWord(word) || Graded.Contains(word, StringComparer.OrdinalIgnoreCase);

    // If the whole lab is graded, the letter of 'Lab 2A' is not believed to be a part, but that of 'Raft A' is.
    private string[] BelievedLetters(PartMentions mentions) => !IsWhole || mentions.HasLetterBehindPartWord ? mentions.ByLetter() : [];

    // Whether a name mentions the last graded part, and no part that is not graded.
    private bool AreCoveredBy(string[] mentioned)
    {
        string? lastGraded = All.LastOrDefault(part => Graded.Contains(part.Name))?.Name;
        bool hasUngraded = !IsWhole && mentioned.Except(Graded).Any();
        return mentioned.Contains(lastGraded) && !hasUngraded;
    }

    // Whether a single mention may number the assignment, as B or 2 would for the lab's second one. The first assignment must begin with
    // the first part. The n-th needs at least n - 1 parts before the graded ones, because each earlier assignment has at least one part. So
    // if only B is graded, B fits, but neither A nor C does.
    private bool MayNumberThisAssignment(string[] mentioned)
    {
        if (mentioned is not [var only]) return false;
        int assignmentsBefore = All.TakeWhile(part => part.Name != only).Count();
        return assignmentsBefore == 0 ? PartsBeforeGraded == 0 : assignmentsBefore <= PartsBeforeGraded;
    }
}
