namespace Labs.Grader.Classes;

/// <summary>Addresses the reports of a class for Canvas, which gives each one to the account or group that uploaded a file.</summary>
/// <param name="rows">The submissions that have a report.</param>
internal sealed class CanvasComments(IReadOnlyList<GradedSubmission> rows, Roster roster)
{
    // If the members of a group are graded individually, the download repeats the group's file for each of them.
    private readonly ILookup<(long Number, string Hash), ClassSubmission> _byFile = rows
        .SelectMany(FilesOf, (row, file) => (row.Submission, file.Number))
        .ToLookup(one => (one.Number, one.Submission.First.Hash), one => one.Submission);

    /// <summary>Lists the other submissions that have the same upload of a Canvas group.</summary>
    public IEnumerable<ClassSubmission> CopiesOf(GradedSubmission row) =>
        FilesOf(row).SelectMany(file => _byFile[(file.Number, row.Submission.First.Hash)]).Where(copy => copy.Name != row.Submission.Name);

    /// <summary>Returns the file whose name takes a report to its own students; null if there is none.</summary>
    public CanvasDownload? AddressOf(GradedSubmission row) =>
        WouldShowTeammates(row) ? null : FilesOf(row).Where(file => Reached(row, file).Count > 0).MinBy(RankOf);

    /// <summary>Names the students whom no comment reaches, each with the submission; none if the download is not from Canvas.</summary>
    public IEnumerable<string> Unreached()
    {
        bool isCanvas = rows.SelectMany(row => row.Submission.First.Uploads).Any(upload => upload.Canvas is not null);
        return isCanvas ? rows.SelectMany(row => row.NamesExcept(AddressOf(row) is { } file ? Reached(row, file) : [])) : [];
    }

    // A text or a link has no file that a comment could answer.
    private static IEnumerable<CanvasDownload> FilesOf(GradedSubmission row) =>
        row.Submission.First.Uploads.Select(upload => upload.Canvas).OfType<CanvasDownload>().Where(file => file.Number > 0);

    // The comment gets the name of one of the student's files, and a text that is called 'report.pdf' can't be opened.
    private static int RankOf(CanvasDownload download) => Path.GetExtension(download.FileName).ToLowerInvariant() switch
    {
        ".zip" => 0,
        ".cs" => 1,
        _ => 2,
    };

    // Lists the students who would get a comment on a file; none if somebody else would get it, too.
    private List<Recipient> Reached(GradedSubmission row, CanvasDownload file)
    {
        var students = row.Grades.Select(grade => grade.Recipient).ToList();
        bool isOfGroup = roster.Index.Find(file.Person with { Ids = [] }).Rows.Count == 0;
        var group = isOfGroup ? roster.Group(file.Author) : [];
        if (group.Count == 0) return students.FindAll(student => IsUploader(student, file));

        var members = students.FindAll(student => group.Any(member => member.Login == student.Member?.Login));
        return members.Count == group.Count ? members : [];
    }

    private bool IsUploader(Recipient student, CanvasDownload file)
    {
        if (student.Person.IdOf(IdKind.Canvas) is { } id) return id == file.AuthorId;
        return roster.Index.Find(file.Person) is { IsCertain: true } match && match.Rows[0].Login == student.Member?.Login;
    }

    // Canvas shows a comment on a group's file to all members, but an adjustment or an excuse is private.
    private bool WouldShowTeammates(GradedSubmission row) =>
        CopiesOf(row).Any() && row.Grades.Any(grade => grade.Recipient.Adjustments.Count > 0 || grade.Recipient.Excuse is not null);
}
