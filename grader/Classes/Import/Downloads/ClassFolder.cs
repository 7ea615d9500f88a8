using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>A folder or archive with the submissions of a class: a folder, an archive or some files for each student.</summary>
internal static class ClassFolder
{
    private const string LinkRefusal = "the submission is a symbolic link; hand in the folder itself";

    /// <summary>Lists the submissions, and the entries that are left out.</summary>
    /// <param name="path">The folder or archive, as given by the user.</param>
    /// <param name="results">The folder for the results, which may be inside the class folder.</param>
    /// <param name="settings">The roster, the decisions and the options; null for none.</param>
    /// <exception cref="InputException">The folder does not exist, has no submissions, or the results would be inside one of
    /// them.</exception>
    public static ClassListing List(UserPath path, ResultsFolder results, ImportSettings? settings = null)
    {
        settings ??= new ImportSettings();
        using var download = Download.Open(path, results, settings);
        var platform = settings.Platform ?? Platform.Of(download.Entries, settings);
        var leftOut = download.LeftOut.ToList();
        var attempts = Uploads(path, download.Entries, platform, settings, leftOut).GroupBy(upload => upload.Key)
            .Select(uploads => Attempts.Choose([.. uploads], settings.Decisions, leftOut))
            .Where(attempt => attempt.Count > 0)
            .ToList();
        if (attempts.Count == 0) throw new InputException($"{Path.GetFullPath(path)} contains no submissions: no folder and no zip archive");
        var copies = new ClassCopies(download.ArchivePath, settings.Encoding, results.CopiesFolder);
        var entryNames = download.Entries.Select(entry => entry.Name).ToHashSet();
        var named = SubmissionNames.Of(attempts, results)
            .ToLookup(one => !entryNames.Contains(one.Name) && settings.Decisions.Ignoring(one.Name) is not null);
        leftOut.AddRange(
            from one in named[true]
            from upload in one.Uploads
            select new LeftOut(upload.Entry.Name, settings.Decisions.Ignoring(one.Name)!) { IsRoutine = true });
        Student[] students = [.. named[false].Select(one => StudentOf(one.Name, one.Uploads, copies, settings.Decisions))];
        string names = download.NamesEncoding is { } encoding ? $", with names in {encoding}" : "";
        return new ClassListing(students, leftOut)
        {
            Platform = platform,
            Fact = $"{PlainText.Line(path.Shown)} is read as {platform.Title}{names}: {Count(students.Length, "submission")}.",
            IgnoredNames = [.. named[true].Select(one => one.Name)],
            Copies = copies,
        };
    }

    // An instructor may add a folder or an archive to an export, such as one that came by e-mail.
    private static List<Upload> Uploads(
        UserPath path, IReadOnlyList<ClassEntry> entries, Platform platform, ImportSettings settings, List<LeftOut> leftOut)
    {
        var uploads = platform.Read(entries, settings).ToList();
        if (uploads.Count == 0 && platform is not FolderPlatform && settings.Platform is not null)
            throw new InputException($"{path} has no name in the form of {platform.Title}, such as '{platform.Example}'; remove --platform");
        uploads.AddRange(Platform.Folders.Read([.. entries.Except(uploads.Select(upload => upload.Entry))], settings));
        leftOut.AddRange(entries.Except(uploads.Select(upload => upload.Entry)).Select(entry => entry.Name switch
        {
            var name when name == platform.IndexName => new LeftOut(name, "it is the list of the submissions") { IsRoutine = true },
            var name when ClassEntry.IsCode(name) => new LeftOut(name, "to grade it, move it into a folder with the student's name"),
            var name => new LeftOut(name, "it is neither a folder nor an archive"),
        }));
        return uploads;
    }

    private static Student StudentOf(string name, IReadOnlyList<Upload> uploads, ClassCopies copies, Decisions decisions)
    {
        var student = new Student(name, uploads[0].Entry.Path)
        {
            Authors = uploads[0].Authors,
            Doubt = uploads.Select(upload => upload.Doubt).FirstOrDefault(doubt => doubt is not null),
            Downloads = [.. uploads.Select(upload => upload.Canvas).OfType<CanvasDownload>()],
            Entries = [.. uploads.Select(upload => upload.Entry.Name)],
        };
        student = student with { HandedInAt = decisions.Of(student)?.At ?? uploads[0].At };
        if (uploads.All(upload => upload.Aside is not null))
        {
            string refusal = $"the submission has only {uploads[0].Aside}; hand in a zip archive";
            return student with { Path = copies.PathOf(name), Refusal = refusal };
        }

        if (uploads.All(upload => upload.Entry.IsLink)) return student with { Refusal = LinkRefusal };
        if (uploads is [{ Entry: { Files: null, IsContainer: true } }]) return student;
        // An archive that is the whole submission stays one, so that it can contain as many others as on a disk.
        string own = uploads is [{ FileName: null, Entry: { IsFolder: false, IsContainer: true } only }]
            ? name + only.Name[only.Stem.Length..]
            : name;
        return student with { Path = copies.PathOf(own), IsCopy = true, Refusal = copies.Plan(own, own != name, uploads) };
    }
}
