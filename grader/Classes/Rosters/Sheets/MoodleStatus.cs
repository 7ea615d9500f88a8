using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>What a row of Moodle's worksheet says about a submission. In any other table, a row has no status, and so says
/// nothing.</summary>
/// <remarks>A status has the state and then remarks, as in 'Submitted for grading - 2 days late - Extension granted until: 18 October
/// 2026, 11:59 PM'. The words differ by language, so the remarks are told apart by their numbers: one with a year names the end of an
/// extension, and one with another number says how late the work is.</remarks>
internal sealed class MoodleStatus(TableRow row, GradeSheet? sheet)
{
    /// <summary>The advice about a date of Moodle's that can't be read.</summary>
    public const string LanguageAdvice = "export the file in English";

    private const string Separator = " - ";

    // The words before a date have at most this many characters.
    private const int DateStartMax = 100;

    /// <summary>Whether the student's files are only a draft.</summary>
    public bool IsUnsent => Parts.Any(RosterWords.IsUnsent);

    /// <summary>The remark that says how late the work is; empty if there is none, and null if the row has no status.</summary>
    public string? LateRemark => Columns.Count == 0
        ? null
        : Columns.SelectMany(column => PartsIn(column).Skip(1)).FirstOrDefault(part => HasNumber(part) && !RosterCell.HasYear(part), "");

    private IReadOnlyList<int> Columns => sheet?.StatusColumns ?? [];

    private IEnumerable<string> Parts => Columns.SelectMany(PartsIn);

    private string DueCell => sheet is MoodleSheet { DueColumn: { } due } ? row[due] : "";

    /// <summary>Lists the extensions in the status, and then the student's own due date, if the assignment has overrides.</summary>
    public IEnumerable<Extension> Extensions()
    {
        var ends = Parts.Where(RosterCell.HasYear).Select(DateAfterWords).Append(Moment.TryParse(DueCell));
        return ends.OfType<Moment>().Select(end => new Extension(TimeSpan.Zero, end));
    }

    /// <summary>Lists the remarks that have a year, but no extension's date that can be read, and a due date that can't be.</summary>
    public IEnumerable<string> UnreadRemarks()
    {
        var remarks = Parts.Where(part => RosterCell.HasYear(part) && DateAfterWords(part) is null);

        // The column of due dates is found by its place, so it may have something else.
        bool looksLikeDate = RosterCell.HasYear(DueCell) || RosterCell.HasTimeOfDay(DueCell);
        return looksLikeDate && Moment.TryParse(DueCell) is null ? remarks.Union([RosterCell.Text(DueCell)]) : remarks;
    }

    /// <summary>Lists the remarks in a column that name an extension, or say how late the submission is.</summary>
    /// <remarks>Other remarks change by themselves, such as "Graded", or the time for which missing work has been overdue.</remarks>
    public IEnumerable<string> LastingRemarksIn(int column, bool hasSubmissionTime)
    {
        bool isHandedIn = hasSubmissionTime && !IsUnsent;
        var parts = row[column].Split(Separator).Select(RosterCell.Text);
        return parts.Where(part => RosterCell.HasYear(part) || (isHandedIn && HasNumber(part)));
    }

    private static bool HasNumber(string part) => part.Any(char.IsAsciiDigit);

    // A date without any words before it is no extension. It is in another column, which was taken for the status.
    private static Moment? DateAfterWords(string part)
    {
        if (Moment.TryParse(part) is not null) return null;
        return Enumerable.Range(1, Math.Min(part.Length, DateStartMax))
            .Where(start => part[start - 1] is ' ' or ':' or '：')
            .Select(start => Moment.TryParse(part[start..]))
            .FirstOrDefault(date => date is not null);
    }

    private IEnumerable<string> PartsIn(int column) => row[column].Split(Separator).Select(part => RosterCell.Text(part.Trim(' ', '-')));
}
