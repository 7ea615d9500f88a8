using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Reads a folder or archive with the submissions of a class: a folder, an archive or some files for each student.</summary>
internal static class ClassFolder
{
    /// <summary>Lists the submissions, and the entries that are left out.</summary>
    /// <param name="path">The folder or archive, as given by the user.</param>
    /// <param name="results">The folder for the results, which may be inside the class folder.</param>
    /// <param name="settings">The roster, the decisions and the options; null for none.</param>
    /// <exception cref="InputException">The folder does not exist, has no submissions, or the results would be inside one of
    /// them.</exception>
    public static ClassListing List(UserPath path, ResultsLayout results, ImportSettings? settings = null)
    {
        settings ??= new ImportSettings();
        using var download = Download.Open(path, results, settings);
        var platform = settings.Platform ?? Platform.Of(download.Entries, settings);
        var leftOut = download.LeftOut.ToList();
        var unpacker = new Unpacker(download.ArchivePath, settings.Encoding, results.CopiesFolder);
        var opener = new SubmissionOpener(settings, unpacker, leftOut);
        var attemptsByAuthor = Uploads(path, download.Entries, platform, settings, leftOut).GroupBy(upload => upload.Key)
            .Select(uploads => Attempts.Of([.. uploads], settings.Decisions, leftOut))
            .Where(attempts => attempts.Count > 0)
            .ToList();
        if (attemptsByAuthor.Count == 0)
            throw new InputException($"{Path.GetFullPath(path)} contains no submissions: no folder and no zip archive");

        // These names say whose work it is. The names of the files inside a submission may stay undecoded.
        download.Names?.RequireDecoded(path.Shown, attemptsByAuthor.SelectMany(all => all[0]).Select(upload => upload.Entry.Name));
        var entryNames = download.Entries.Select(entry => entry.Name).ToHashSet();
        var named = SubmissionNames.Of(attemptsByAuthor, results)
            .ToLookup(one => !entryNames.Contains(one.Name) && settings.Decisions.ReasonToIgnore(one.Name) is not null);
        leftOut.AddRange(
            from one in named[true]
            from upload in one.Attempts.SelectMany(attempt => attempt)
            select new LeftOut(upload.Entry.Name, settings.Decisions.ReasonToIgnore(one.Name)!) { IsRoutine = true });
        ClassSubmission[] submissions = [.. named[false].Select(one => Open(one.Name, one.Attempts))];
        string names = download.ArchivePath is not null ? $", with names in {download.Names?.EncodingName ?? "UTF-8"}" : "";
        string fact = $"{PlainText.Line(path.Shown)} is read as {platform.Title}{names}: {Count(submissions.Length, "submission")}.";
        return new ClassListing(submissions, leftOut, [.. named[true].Select(one => one.Name)], fact, unpacker) { Platform = platform };

        ClassSubmission Open(string name, IReadOnlyList<Upload[]> attempts)
        {
            settings.Cancel.ThrowIfCancellationRequested();
            var submission = InputException.OnFileError($"{name} in {path} can't be read", () => opener.Open(name, attempts));
            bool mayBeClass = submission is { First.HasSeveralFolders: true } or { First.Refusal: not null };
            return mayBeClass && download.HasClassIn(attempts[0][0].Entry)
                ? submission with { Doubt = "contains the submissions of several students; unpack them into the folder of the class" }
                : submission;
        }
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
            var name when settings.Decisions.ReasonToIgnore(name) is { } decision => new LeftOut(name, decision) { IsRoutine = true },
            var name when ClassEntry.IsCode(name) => new LeftOut(name, "to grade it, move it into a folder with the student's name"),
            var name => new LeftOut(name, "it is neither a folder nor an archive"),
        }));
        return uploads;
    }
}

/// <summary>The content of a download. Each of its entries is part of one submission, or is left out.</summary>
/// <param name="Submissions">The submissions, sorted by name.</param>
/// <param name="LeftOut">The entries that are not graded.</param>
/// <param name="IgnoredNames">The names of the submissions that a decision leaves out.</param>
/// <param name="Fact">A sentence that says how the download was read.</param>
/// <param name="Unpacker">The files that must be copied before the submissions can be read.</param>
internal sealed record ClassListing(
    IReadOnlyList<ClassSubmission> Submissions, IReadOnlyList<LeftOut> LeftOut, string[] IgnoredNames, string Fact, Unpacker Unpacker)
{
    /// <summary>The platform that the download was read as.</summary>
    public required Platform Platform { get; init; }
}
