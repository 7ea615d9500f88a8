using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Extracts from a student's row in Moodle's grading worksheet the facts that affect a late penalty: extensions, how late the work
/// is, and whether it is only a draft.</summary>
/// <remarks>
/// <para>The status cell has the submission's state followed by remarks, as in 'Submitted for grading - 2 days late - Extension granted
/// until: 18 October 2026, 11:59 PM'. The words are in the instructor's language, so remarks are told apart by their numbers. A remark with
/// a year gives the end of an extension, and a remark with any other number says how late the work is.</para>
/// <para>If the status column's heading is in an unknown language, the sheet's <c>StatusColumns</c> lists all columns that may be the
/// status, so some of them have other data. If <c>sheet</c> is null or another platform's, there are no such columns, and nothing is
/// found.</para>
/// </remarks>
internal sealed class MoodleStatus(TableRow row, GradeSheet? sheet)
{
    /// <summary>What an error message advises if one of Moodle's dates can't be parsed.</summary>
    public const string LanguageAdvice = "export the file in English";

    private const string Separator = " - ";

    // Limits the search for a date: the words before it in a remark may have at most this many characters.
    private const int DateStartMax = 100;

    /// <summary>Whether the student has uploaded files only as a draft, without submitting them.</summary>
    public bool IsUnsubmitted => Parts.Any(RosterWords.IsUnsent);

    /// <summary>The remark that says how late the work is, such as '2 days late'; empty if the status has no such remark, and null if the
    /// table has no status column.</summary>
    public string? LateRemark => StatusColumns.Count == 0
        ? null
        : StatusColumns.SelectMany(column => PartsIn(column).Skip(1))
            .FirstOrDefault(part => HasNumber(part) && !RosterCell.HasYear(part), "");

    private IReadOnlyList<int> StatusColumns => sheet?.StatusColumns ?? [];

    private IEnumerable<string> Parts => StatusColumns.SelectMany(PartsIn);

    // The student's own due date. The worksheet has this column only if the assignment overrides the dates for some students.
    private string DueCell => sheet is MoodleSheet { DueColumn: { } due } ? row[due] : "";

    /// <summary>Lists the extensions in the status, followed by the student's own due date, if there is one.</summary>
    public IEnumerable<Extension> Extensions()
    {
        var ends = Parts.Where(RosterCell.HasYear).Select(DateAfterWords).Append(Moment.TryParse(DueCell));
        return ends.OfType<Moment>().Select(end => new Extension(TimeSpan.Zero, Until: end));
    }

    /// <summary>Lists the texts that may grant an extension, but that <see cref="Extensions"/> has skipped: remarks with a year but no
    /// usable date, and a due date that can't be parsed.</summary>
    public IEnumerable<string> UnreadRemarks()
    {
        var remarks = Parts.Where(part => RosterCell.HasYear(part) && DateAfterWords(part) is null);

        // The column of due dates is located by its position, so it may really be some other column.
        bool looksLikeDate = RosterCell.HasYear(DueCell) || RosterCell.HasTimeOfDay(DueCell);
        return looksLikeDate && Moment.TryParse(DueCell) is null ? remarks.Union([RosterCell.Text(DueCell)]) : remarks;
    }

    /// <summary>Lists the remarks in a column that give an extension or say how late a submission is, so that two exports can be compared
    /// for changes that affect a score.</summary>
    /// <remarks>The rest of a status changes from one export to the next without affecting a score. Examples are "Graded", and the time for
    /// which missing work has been overdue.</remarks>
    /// <param name="hasSubmissionTime">Whether the row says when the student submitted. If it doesn't, the work is missing.</param>
    public IEnumerable<string> LastingRemarksIn(int column, bool hasSubmissionTime)
    {
        bool isHandedIn = hasSubmissionTime && !IsUnsubmitted;
        var parts = row[column].Split(Separator).Select(RosterCell.Text);
        return parts.Where(part => RosterCell.HasYear(part) || (isHandedIn && HasNumber(part)));
    }

    private static bool HasNumber(string part) => part.Any(char.IsAsciiDigit);

    // Parses the date at the end of a remark such as 'Extension granted until: 18 October 2026', by trying each suffix that follows a space
    // or a colon, longest first. A bare date is not an extension: it comes from another column that was taken for the status.
    private static Moment? DateAfterWords(string part)
    {
        if (Moment.TryParse(part) is not null) return null;
        return Enumerable.Range(1, Math.Min(part.Length, DateStartMax))
            .Where(start => part[start - 1] is ' ' or ':' or '：')
            .Select(start => Moment.TryParse(part[start..]))
            .FirstOrDefault(date => date is not null);
    }

    // Splits a status into parts: first the state, and then the remarks. RosterCell.Text normalizes white space, and turns a placeholder
    // such as 'N/A' into an empty string.
    private IEnumerable<string> PartsIn(int column) => row[column].Split(Separator).Select(part => RosterCell.Text(part.Trim(' ', '-')));
}
