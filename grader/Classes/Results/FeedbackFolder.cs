using System.IO.Compression;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A folder with the reports for students, which contains nothing that only instructors may see.</summary>
/// <remarks>It has a subfolder to push to each student's repository, and an archive that attaches the reports in Canvas.</remarks>
/// <param name="folder">The folder.</param>
internal sealed class FeedbackFolder(UserPath folder)
{
    /// <summary>The name of the archive for Canvas.</summary>
    public const string CommentsName = "canvas-comments.zip";

    // A fixed date makes the archive reproducible.
    private static readonly DateTimeOffset Epoch = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Writes the reports.</summary>
    /// <param name="reports">Each submission with its report.</param>
    /// <param name="pictures">Finds the pictures of a submission's failures, by scenario.</param>
    /// <returns>The number of submissions with a report in the archive for Canvas.</returns>
    /// <exception cref="InputException">A file can't be written, or the folder contains something else.</exception>
    public int Write(
        IEnumerable<(ClassSubmission Submission, StudentReport Report)> reports,
        Func<ClassSubmission, LabResult, IReadOnlyDictionary<string, string>> pictures) =>
        InputException.OnFileError($"{folder} can't be written", () =>
        {
            Directory.CreateDirectory(folder);
            int count = 0;
            using var comments = new MemoryStream();
            using (var zip = new ZipArchive(comments, ZipArchiveMode.Create, leaveOpen: true))
            {
                foreach (var (submission, report) in reports)
                {
                    var files = Write(submission, report, report.Visible(pictures(submission, report.Result)));
                    if (submission.First.Downloads.Where(file => file.Number > 0).MinBy(RankOf) is not { } download) continue;
                    Add(zip, download.Name, CommentOf(download, files));
                    count++;
                }
            }

            if (count > 0) File.WriteAllBytes(Path.Combine(folder, CommentsName), comments.ToArray());
            return count;
        });

    private List<string> Write(ClassSubmission submission, StudentReport report, IReadOnlyDictionary<string, string> pictures)
    {
        var own = folder.Combine(submission.Name);
        if (Directory.Exists(own)) DeleteOld(own);
        Directory.CreateDirectory(own);
        var named = report with { Pictures = pictures.ToDictionary(picture => picture.Key, picture => Path.GetFileName(picture.Value)) };
        foreach (string picture in pictures.Values.Distinct()) File.Copy(picture, Path.Combine(own, Path.GetFileName(picture)));
        using (var file = File.Create(Path.Combine(own, "report.md"))) MarkdownFile.Write(file, named);
        using (var file = File.Create(Path.Combine(own, "report.html"))) HtmlFile.Write(file, named);
        return [.. Directory.EnumerateFiles(own).Order(StringComparer.Ordinal)];
    }

    // The folder could be the one with the submissions or the results.
    private static void DeleteOld(UserPath own)
    {
        var names = new DirectoryInfo(own).EnumerateFileSystemInfos().Select(entry => entry.Name).Order(StringComparer.Ordinal);
        if (names.FirstOrDefault(name => !IsFeedback(name)) is { } other)
            throw new InputException($"{own} contains {PlainText.Line(other)}, which is not a report; choose another folder with --feedback");
        Folders.Delete(own);
    }

    // The Finder of macOS adds the last one.
    private static bool IsFeedback(string name) =>
        name.StartsWith("picture-", StringComparison.Ordinal) || name is "report.md" or "report.html" or ".DS_Store";

    // The comment gets the name of one of the student's files, and a text that is called 'report.pdf' can't be opened.
    private static int RankOf(CanvasDownload download) => Path.GetExtension(download.FileName).ToLowerInvariant() switch
    {
        ".zip" => 0,
        ".cs" => 1,
        _ => 2,
    };

    // Canvas matches a comment to the student's file by its name, so the comment on an archive must be an archive.
    private static byte[] CommentOf(CanvasDownload download, List<string> files)
    {
        if (!download.FileName.EndsWith(".zip", StringComparison.OrdinalIgnoreCase))
            return File.ReadAllBytes(files.Single(file => Path.GetFileName(file) == "report.md"));
        using var content = new MemoryStream();
        using (var zip = new ZipArchive(content, ZipArchiveMode.Create, leaveOpen: true))
            foreach (string file in files) Add(zip, Path.GetFileName(file), File.ReadAllBytes(file));
        return content.ToArray();
    }

    private static void Add(ZipArchive zip, string name, byte[] content)
    {
        var entry = zip.CreateEntry(name);
        entry.LastWriteTime = Epoch;
        using var stream = entry.Open();
        stream.Write(content);
    }
}
