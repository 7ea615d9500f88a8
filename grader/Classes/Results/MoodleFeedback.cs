using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Predicts which feedback folders Moodle would skip, or deliver to the wrong student, when the instructor uploads them.</summary>
/// <remarks>Moodle finds the recipient by the folder's name, which must look like those in its own download: 'Ana
/// Rivera_70_assignsubmission_file', where 70 identifies the participant. A feedback folder is named after its submission, and that name
/// may differ from the one in the download (see <see cref="SubmissionNames"/>).</remarks>
internal static partial class MoodleFeedback
{
    /// <summary>Lists the students whose folders Moodle would skip, as in "Ana Rivera (folder)"; empty if the download is not from
    /// Moodle.</summary>
    public static IEnumerable<string> Unreached(IReadOnlyList<GradedSubmission> rows)
    {
        bool isMoodle =
            rows.SelectMany(row => row.Submission.DefaultVersion.Uploads).Any(upload => MoodlePlatform.IsEntry(upload.Entry.Name));
        // With nobody left out, NamesExcept lists all students of a submission.
        return rows.Where(row => isMoodle && !Accepted().IsMatch(row.Submission.Name))
            .SelectMany(row => row.NamesExcept(leftOut: []));
    }

    /// <summary>Whether Moodle might deliver a submission's feedback to somebody who doesn't get its points.</summary>
    /// <remarks>Moodle delivers to the account that uploaded the work, even if the submission counts for another student.</remarks>
    public static bool MayReachOthers(GradedSubmission row, Roster roster)
    {
        // The recipients are the students who get the points. The Authors are the uploaders, as the download names them.
        var recipients = row.Grades.Select(grade => grade.Recipient).ToList();
        return Accepted().IsMatch(row.Submission.Name) && !row.Submission.Authors.All(IsRecipient);

        // Usually the uploader shares an id with a recipient. Otherwise, look the uploader up in the roster, first as a student and then as
        // a group, and require everybody found to be a recipient. An unknown uploader is not a recipient.
        bool IsRecipient(Person uploader)
        {
            if (recipients.Exists(student => uploader.Ids.Any(student.Person.Ids.Contains))) return true;
            var match = roster.Index.Find(uploader);
            var rosterMatches = match.IsCertain ? match.Candidates : roster.MembersOfGroup(uploader.Name);
            return rosterMatches.Count > 0
                && rosterMatches.All(member => recipients.Exists(student => student.Member?.Login == member.Login));
        }
    }

    // Matches the folder names that Moodle accepts. Moodle splits a name at its underscores. The second to fourth parts must be the
    // participant's number, 'assignsubmission', and the kind of submission, such as 'file'.
    [GeneratedRegex("^[^_]*_[0-9]+_assignsubmission_[a-z0-9]+(_|$)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Accepted();
}
