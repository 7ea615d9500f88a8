using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Refuses a column of teams in which students name each other, as in a column 'Partner'.</summary>
/// <remarks>A team is the students who have the same entry. If Ana's entry is 'Bo' and Bo's is 'Ana', each is alone, and only the one who
/// submits gets points. A team may be named after one of its members, and its name may also be that of a student by chance. So an entry
/// counts only if it names a student outside its group, and either nobody shares it, or most entries are like it.</remarks>
internal static partial class PartnerEntries
{
    /// <summary>Checks the groups of a roster that are, or may be, teams.</summary>
    /// <exception cref="InputException">The entries name partners.</exception>
    public static void RefuseIn(Roster roster)
    {
        var groups = roster.Members.Where(member => member.Group.Length > 0).Select(member => roster.MembersOfGroup(member.Group))
            .Where(group => group.Count > 0).Distinct().ToList();
        var namingOthers = groups.FindAll(group => NamesOutsider(roster, group));
        var refused = namingOthers.Find(group => group.Count == 1 || namingOthers.Count * 2 > groups.Count);
        // Partners may go by nicknames. The heading then shows what the entries are, if no two students share one.
        if (refused is null && !roster.HasSharedGroups && HasHeadingOfPartners(roster)) refused = groups.FirstOrDefault();
        if (refused is not [var student, ..]) return;

        // The student's first row may have taken the entry over from a later one.
        string place = student.Rows().Last(row => row.Group == student.Group).Place;
        throw new InputException(
            $"{place}: the team of {student.Login} is '{PlainText.Line(student.Group)}', but the name of a partner makes no team. Give all "
            + "members of a team the same entry, such as 'Team 1'. If the students work alone, ignore or delete the column");
    }

    /// <summary>Splits an entry that may list several students, as 'Bo and Cy' does.</summary>
    public static IEnumerable<string> Split(string entry) => Separator().Split(entry).Select(name => name.Trim());

    /// <summary>Lists the students for whom a text may stand, be it an id, a name, or one word of a name.</summary>
    public static IEnumerable<RosterStudent> StudentsMeantBy(Roster roster, string name) =>
        StudentsCalled(roster, name).Concat(StudentsWithWord(roster, name));

    private static bool HasHeadingOfPartners(Roster roster) => roster.Sources.Select(source => source.Columns)
        .Any(columns => columns[RosterField.Group].Any(column => RosterWords.SuggestsPartners(columns.Header[column])));

    // One word of a name, such as 'Robin', may just be a team's name. So it counts only if no member of the group is called Robin, and some
    // Robin's own entry has a word of a member's name.
    private static bool NamesOutsider(Roster roster, IReadOnlyList<RosterStudent> group)
    {
        var logins = group.Select(member => member.Login).ToHashSet();
        return NamesIn(group[0].Group).Any(name => StudentsCalled(roster, name) is [_, ..] students
            ? !students.Any(IsMember)
            : !IsWordOfMember(name) && StudentsWithWord(roster, name).Any(other => NamesIn(other.Group).Any(IsWordOfMember)));

        bool IsMember(RosterStudent student) => logins.Contains(student.Login);
        bool IsWordOfMember(string name) => StudentsWithWord(roster, name).Any(IsMember);
    }

    // An entry may be one name, such as 'Vell, Ana', or list several. A short number is a team's, even if it is also a student's id.
    private static IEnumerable<string> NamesIn(string entry) => Split(entry).Append(entry.Trim())
        .Where(name => !NameText.IsShortNumber(name) && !NameText.IsGroupName(name));

    // FindSimilar also accepts a name without its middle name.
    private static IReadOnlyList<RosterStudent> StudentsCalled(Roster roster, string name) =>
        roster.Index.Find(Person.FromNameOrId(name), mayBeReordered: true).Candidates is [_, ..] found
            ? found
            : roster.Index.FindSimilar(name);

    private static IEnumerable<RosterStudent> StudentsWithWord(Roster roster, string name) =>
        NameText.Words(name) is [var word] ? roster.Index.FindByWord(word) : [];

    [GeneratedRegex(@"[,;&+/()、]|\b(and|with)\b", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Separator();
}
