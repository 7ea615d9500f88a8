using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Finds the feedback folders that Moodle's upload of feedback files would skip, or give to the wrong student.</summary>
/// <remarks>Moodle finds the student by the folder's name. That is the submission's name, which may differ from the name in the download
/// (see <see cref="SubmissionNames"/>).</remarks>
internal static partial class MoodleFeedback
{
    /// <summary>Names the students whom the upload doesn't reach, each with the folder; none if the download is not from Moodle.</summary>
    public static IEnumerable<string> Unreached(IReadOnlyList<GradedSubmission> rows)
    {
        bool isMoodle = rows.SelectMany(row => row.Submission.First.Uploads).Any(upload => MoodlePlatform.IsEntry(upload.Entry.Name));
        return rows.Where(row => isMoodle && !Accepted().IsMatch(row.Submission.Name)).SelectMany(row => row.NamesExcept([]));
    }

    /// <summary>Whether the account in a folder's name may belong to somebody for whom the submission doesn't count.</summary>
    public static bool MayReachOthers(GradedSubmission row, Roster roster)
    {
        var students = row.Grades.Select(grade => grade.Recipient).ToList();
        return Accepted().IsMatch(row.Submission.Name) && !row.Submission.Authors.All(IsAmongStudents);

        bool IsAmongStudents(Person uploader)
        {
            if (students.Exists(student => uploader.Ids.Any(student.Person.Ids.Contains))) return true;
            var match = roster.Index.Find(uploader);
            var members = match.IsCertain ? match.Rows : roster.Group(uploader.Name);
            return members.Count > 0 && members.All(member => students.Exists(student => student.Member?.Login == member.Login));
        }
    }

    // Moodle splits a name at its underscores, and needs the participant's number and a kind of submission in the second to fourth parts.
    [GeneratedRegex("^[^_]*_[0-9]+_assignsubmission_[a-z0-9]+(_|$)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Accepted();
}
