using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Finds the feedback folders that Moodle's upload of feedback files skips without a message.</summary>
/// <remarks>Moodle finds the student by the folder's name. That is the submission's name, which may differ from the name in the download
/// (see <see cref="SubmissionNames"/>).</remarks>
internal static partial class MoodleFeedback
{
    /// <summary>Names the students whom the upload doesn't reach, each with the folder; none if the download is not from Moodle.</summary>
    public static IEnumerable<string> Unreached(IReadOnlyList<GradedSubmission> rows)
    {
        bool isMoodle = rows.SelectMany(row => row.Submission.First.Uploads).Any(upload => MoodlePlatform.IsEntry(upload.Entry.Name));
        return isMoodle ? rows.Where(row => !Accepted().IsMatch(row.Submission.Name)).SelectMany(StudentsOf) : [];
    }

    private static IEnumerable<string> StudentsOf(GradedSubmission row)
    {
        string name = row.Submission.Name;
        return row.Grades.Count == 0 ? [$"the author of {name}"] : row.Grades.Select(grade => $"{grade.Recipient.Name} ({name})");
    }

    // Moodle splits a name at its underscores, and needs the participant's number and a kind of submission in the second to fourth parts.
    [GeneratedRegex("^[^_]*_[0-9]+_assignsubmission_[a-z0-9]+(_|$)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Accepted();
}
