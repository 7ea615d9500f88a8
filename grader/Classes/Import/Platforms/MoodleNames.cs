using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Lets a Moodle submission keep its name while its participant number stays the same.</summary>
/// <remarks>Results, saved attempts and the instructor's decisions are stored under the submission's name. But Moodle renames
/// 'Participant_70_assignsubmission_file' to 'Ana Vell_70_assignsubmission_file' when the instructor reveals the names. Moodle delivers
/// feedback by the number alone, so the old name still reaches Ana.</remarks>
internal sealed partial class MoodleNames(ImportSettings settings)
{
    private readonly ILookup<string?, EarlierName> _byParticipant = settings.EarlierNames.ToLookup(one => ParticipantIn(one.Submission));
    private readonly HashSet<string> _logins = [.. settings.Roster.Members.Select(member => member.Login)];

    /// <summary>Returns the participant number in a submission's name; null if the name is not from Moodle.</summary>
    public static string? ParticipantIn(string name) => Participant().Match(name) is { Success: true } match ? match.Value : null;

    /// <summary>Gives the uploads of a download the submission names that earlier runs used for the same participants.</summary>
    public IEnumerable<Upload> WithEarlierNames(IReadOnlyList<Upload> uploads)
    {
        // A group's number may coincide with a student's, so a number that two authors share identifies neither.
        var authors = uploads.DistinctBy(upload => upload.Key).ToLookup(upload => ParticipantIn(upload.Submission));
        return uploads.Select(upload => ParticipantIn(upload.Submission) is { } number && authors[number].Count() == 1
            ? upload with { Submission = NameOf(upload, _byParticipant[number]) }
            : upload);
    }

    [GeneratedRegex("(?<=_)[0-9]+(?=_+assignsubmission_)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Participant();

    private string NameOf(Upload upload, IEnumerable<EarlierName> earlier)
    {
        // A name that Labs had to change for the file system is not reused, because Moodle would not accept it for feedback.
        if (earlier.Any(one => one.Submission == upload.Submission) || earlier.LastOrDefault()?.Submission is not { } last
            || !MoodlePlatform.IsEntry(last))
            return upload.Submission;

        // If the name has counted for other students on the roster, the equal numbers are a coincidence.
        var roster = settings.Roster;
        var uploaders =
            upload.Authors.SelectMany(author => roster.Index.Find(author).Candidates.Concat(roster.MembersOfGroup(author.Name)));
        var owners = earlier.Where(one => one.Submission == last).Select(one => one.Login).Where(_logins.Contains);
        return owners.Except(uploaders.Select(student => student.Login)).Any() ? upload.Submission : last;
    }
}
