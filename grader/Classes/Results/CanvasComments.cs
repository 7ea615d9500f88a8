namespace Labs.Grader.Classes;

/// <summary>Chooses the file name under which each report is uploaded to Canvas, so that it reaches the right students and nobody
/// else.</summary>
/// <remarks>
/// <para>Canvas accepts an archive of files that are named exactly like those in its download of the submissions. It attaches each file, as
/// a comment, to the account or group that uploaded the original. That is not always who gets the points, for example if a student uploaded
/// someone else's work. If no name is safe, the report is left out, and the instructor must send it.</para>
/// <para>A name such as <c>riveraana_11_2210_lab.zip</c> consists of the student's or group's name (<c>Author</c>), an account id
/// (<c>AuthorId</c>), the file's id (<c>Number</c>), and the original name (<c>FileName</c>).</para>
/// </remarks>
/// <param name="rows">The submissions that have a report.</param>
internal sealed class CanvasComments(IReadOnlyList<GradedSubmission> rows, Roster roster)
{
    // The submissions by Canvas's file number and the hash of the sources. If the members of a group are graded individually, the download
    // repeats the group's file for each member, so several submissions share a key.
    private readonly ILookup<(long Number, string Hash), GradedSubmission> _byFile = rows
        .SelectMany(FilesOf, (row, file) => (Row: row, file.Number))
        .ToLookup(one => (one.Number, one.Row.Submission.DefaultVersion.Hash), one => one.Row);

    /// <summary>Tells whether the instructor has edited the report that a submission's comment would contain.</summary>
    public Func<GradedSubmission, bool> IsEdited { get; init; } = _ => false;

    /// <summary>Lists the other submissions that are copies of the same upload by a Canvas group.</summary>
    public IEnumerable<ClassSubmission> CopiesOf(GradedSubmission row) => RowsOfCopies(row).Select(copy => copy.Submission);

    /// <summary>Returns the downloaded file whose name the submission's report should take; null if there is no safe one.</summary>
    public CanvasFileName? CommentFileFor(GradedSubmission row) =>
        WouldExposePrivateChange(row) ? null : FilesOf(row).Where(file => RecipientsOf(row, file).Count > 0).MinBy(PreferenceOf);

    /// <summary>Lists the students who will get no report through Canvas, each with their submission's name. The list is empty if the
    /// download is not from Canvas.</summary>
    public IEnumerable<string> Unreached()
    {
        bool isCanvas = rows.SelectMany(row => row.Submission.DefaultVersion.Uploads).Any(upload => upload.Canvas is not null);
        return isCanvas ? rows.SelectMany(row => row.NamesExcept(CommentFileFor(row) is { } file ? RecipientsOf(row, file) : [])) : [];
    }

    // The number 0 marks a submitted text or link, which has no file that a comment could be named after.
    private static IEnumerable<CanvasFileName> FilesOf(GradedSubmission row) =>
        row.Submission.DefaultVersion.Uploads.Select(upload => upload.Canvas).OfType<CanvasFileName>().Where(file => file.Number > 0);

    // Lower is better. The report inherits the file's extension. A zip archive can hold the whole report, and a '.cs' file at least opens
    // as text, but a text that is called 'report.pdf' can't be opened.
    private static int PreferenceOf(CanvasFileName download) => Path.GetExtension(download.FileName).ToLowerInvariant() switch
    {
        ".zip" => 0,
        ".cs" => 1,
        _ => 2,
    };

    private IEnumerable<GradedSubmission> RowsOfCopies(GradedSubmission row) =>
        FilesOf(row).SelectMany(file => _byFile[(file.Number, row.Submission.DefaultVersion.Hash)])
            .Where(copy => copy.Submission.Name != row.Submission.Name);

    // Lists the submission's authors who would get a comment on the file. The list is empty if anybody else would get the comment, too.
    private List<GradeRecipient> RecipientsOf(GradedSubmission row, CanvasFileName file)
    {
        var authors = row.Grades.Select(grade => grade.Recipient).ToList();
        // The file's name doesn't say whether a student or a group uploaded it. Look for a group only if no student has that name. The id
        // is removed so that the roster is searched by the name alone.
        bool isNotStudentName = roster.Index.Find(file.Person with { Ids = [] }).Candidates.Count == 0;
        var group = isNotStudentName ? roster.MembersOfGroup(file.Author) : [];
        if (group.Count == 0) return authors.FindAll(student => IsUploader(student, file));

        // Every member of the group sees the comment, so all of them must be authors. Member is a student's entry in the roster.
        var members = authors.FindAll(student => group.Any(member => member.Login == student.Member?.Login));
        return members.Count == group.Count ? members : [];
    }

    // Compares the Canvas ids if the student's id is known. Otherwise the file's author must match this student in the roster beyond doubt.
    private bool IsUploader(GradeRecipient student, CanvasFileName file)
    {
        if (student.Person.IdOf(IdKind.Canvas) is { } id) return id == file.AuthorId;
        return roster.Index.Find(file.Person) is { IsCertain: true } match && match.Candidates[0].Login == student.Member?.Login;
    }

    // Canvas shows a comment on a group's file to all members. But if they are graded individually, a member's report may mention an
    // adjustment of the score, an excuse or a remark of the instructor. These are private, except for a remark that all members get.
    private bool WouldExposePrivateChange(GradedSubmission row) => RowsOfCopies(row).Any(copy =>
        IsEdited(row) || !row.Remarks.All(copy.IsForAllAuthors)
        || row.Grades.Any(grade => grade.Recipient.Adjustments.Count > 0 || grade.Recipient.Excuse is not null));
}
