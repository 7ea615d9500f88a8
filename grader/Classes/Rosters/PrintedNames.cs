using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds students by the names that Labs prints for them, so that an instructor can copy any such name into a table.</summary>
/// <remarks><see cref="PersonIndex{T}"/> knows only the names and ids that a platform would use. But Labs also prints labels, such as
/// <c>Ana Roth (ana)</c>, and stand-ins for a missing name or login, such as <c>Participant 70</c>.</remarks>
internal sealed class PrintedNames(IReadOnlyList<RosterStudent> members)
{
    private readonly ILookup<string, RosterStudent> _byLabel =
        members.Where(member => member.Name != member.Login).ToLookup(member => KeyOf(member.Label));

    // A platform's plain number is left out, because it may equal a team's number by chance.
    private readonly ILookup<string, RosterStudent> _byName = members
        .SelectMany(
            member => member.Numbers.Where(id => id.Any(char.IsLetter)).Append(member.Login).Append(member.Name).Select(KeyOf).Distinct(),
            (member, key) => (Key: key, Member: member))
        .ToLookup(entry => entry.Key, entry => entry.Member);

    /// <summary>Returns the student with this name and login; null if the text is no student's label.</summary>
    /// <remarks>A label is never ambiguous, so try it before any looser match.</remarks>
    public RosterStudent? WithLabel(string text) => _byLabel[KeyOf(text)].ToArray() is [var only] ? only : null;

    /// <summary>Lists the students for whom Labs prints this text as the name, the login or the id.</summary>
    public IReadOnlyList<RosterStudent> WithName(string text) => [.. _byName[KeyOf(text)]];

    private static string KeyOf(string text) => Typography.Normalize(PlainText.Line(text)).ToUpperInvariant();
}
