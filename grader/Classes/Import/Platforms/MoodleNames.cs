using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Lets a Moodle submission keep its name while its participant number stays the same.</summary>
/// <remarks>Results, saved attempts and the instructor's decisions are stored under the submission's name. But Moodle renames
/// 'Participant_70_assignsubmission_file' to 'Ana Vell_70_assignsubmission_file' when the instructor reveals the names. Moodle delivers
/// feedback by the number alone, so the old name still reaches Ana.</remarks>
internal sealed partial class MoodleNames(IReadOnlyList<EarlierName> earlierNames)
{
    private readonly ILookup<string?, string> _byParticipant = earlierNames.Select(earlier => earlier.Submission).ToLookup(ParticipantIn);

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

    // A name that Labs had to change for the file system is not reused, because Moodle would not accept it for feedback.
    private static string NameOf(Upload upload, IEnumerable<string> earlier) =>
        !earlier.Contains(upload.Submission) && earlier.LastOrDefault() is { } last && MoodlePlatform.IsEntry(last)
            ? last
            : upload.Submission;

    [GeneratedRegex("(?<=_)[0-9]+(?=_+assignsubmission_)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Participant();
}
