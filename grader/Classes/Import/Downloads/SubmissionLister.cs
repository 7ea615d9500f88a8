using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Turns a <i>download</i>, the folder or archive with the work of a whole class, into a list of submissions.</summary>
/// <remarks>
/// <list type="number">
/// <item>The download's top-level files and folders are its <i>entries</i>.</item>
/// <item>The <see cref="Platform"/> (Canvas, Moodle, plain folders and so on) parses each entry's name. That gives an <i>upload</i>, which
/// has authors and perhaps a time.</item>
/// <item>The uploads are grouped by author, and then into <i>attempts</i>: sets of uploads that were handed in together, the latest
/// first.</item>
/// <item>Each author's attempts get a name, and <see cref="SubmissionOpener"/> finds the sources in them. That gives one submission.</item>
/// </list>
/// <para>No entry may vanish silently: each must end up in a submission, or in the list of left-out entries with a reason. Nothing is
/// written to the disk here; copies are only planned, in the returned <see cref="Unpacker"/>.</para>
/// </remarks>
internal static class SubmissionLister
{
    /// <summary>Lists the submissions, and the entries that are left out.</summary>
    /// <param name="path">The folder or archive, as given by the user.</param>
    /// <param name="results">The folder for the results, which may be inside the class folder.</param>
    /// <param name="settings">The roster, the instructor's decisions and the options; null for the defaults.</param>
    /// <exception cref="InputException">The folder does not exist, has no submissions, or the results would be inside one of
    /// them.</exception>
    public static ClassListing List(UserPath path, ResultsLayout results, ImportSettings? settings = null)
    {
        settings ??= new ImportSettings();
        using var download = Download.Open(path, results, settings);
        var platform = settings.Platform ?? Platform.Detect(download.Entries, settings);
        var leftOut = download.LeftOut.ToList();
        var unpacker = new Unpacker(download.ArchivePath, settings.Encoding, results.Copies);
        var opener = new SubmissionOpener(settings, unpacker, leftOut);
        var attemptsByAuthor = ReadUploads(path, download.Entries, platform, settings, leftOut).GroupBy(upload => upload.Key)
            .Select(uploads => Attempts.GroupUploads([.. uploads], settings.Decisions, leftOut))
            .Where(attempts => attempts.Count > 0)
            .ToList();
        if (attemptsByAuthor.Count == 0)
            throw new InputException($"{Path.GetFullPath(path)} contains no submissions: no folder and no zip archive");

        // A zip archive may have names in an unknown encoding. RequireDecoded throws if that affects an entry of a latest attempt, because
        // those names identify the students. The names of the files inside a submission may stay undecoded.
        download.Names?.RequireDecoded(
            path.Shown, attemptsByAuthor.SelectMany(attempts => attempts[0]).Select(upload => upload.Entry.Name));

        // In decisions.csv, the instructor can write 'ignore' beside an entry's name or beside a submission's name. GroupUploads has
        // handled the entries, but the submissions get their names only now. A name that is both means the entry.
        var entryNames = download.Entries.Select(entry => entry.Name).ToHashSet();
        var byIsIgnored = SubmissionNames.Assign(attemptsByAuthor, results)
            .ToLookup(named => !entryNames.Contains(named.Name) && settings.Decisions.ReasonToIgnore(named.Name) is not null);
        leftOut.AddRange(
            from named in byIsIgnored[true]
            from upload in named.Attempts.SelectMany(attempt => attempt)
            select new LeftOut(upload.Entry.Name, settings.Decisions.ReasonToIgnore(named.Name)!) { IsRoutine = true });

        ClassSubmission[] submissions = [.. byIsIgnored[false].Select(named => Open(named.Name, named.Attempts))];
        string names = download.ArchivePath is not null ? $", with names in {download.Names?.EncodingName ?? "UTF-8"}" : "";
        string fact = $"{PlainText.Line(path.Shown)} is read as {platform.Title}{names}: {Count(submissions.Length, "submission")}.";
        return new ClassListing(submissions, leftOut, [.. byIsIgnored[true].Select(named => named.Name)], fact, unpacker)
        {
            Platform = platform
        };

        ClassSubmission Open(string name, IReadOnlyList<Upload[]> attempts)
        {
            settings.Cancel.ThrowIfCancellationRequested();
            var submission = InputException.WrapFileErrors($"{name} in {path} can't be read", () => opener.Open(name, attempts));
            // One entry may really hold a whole class, such as a platform's archive among the students' folders. Checking means listing the
            // entry again, so do it only if the submission looks odd: it has several source folders, or can't be read (Refusal). A Doubt
            // becomes a question for the instructor.
            bool mayBeClass = submission is { DefaultVersion.HasSeveralFolders: true } or { DefaultVersion.Refusal: not null };
            return mayBeClass && download.HasClassIn(attempts[0][0].Entry)
                ? submission with { Doubt = "contains the submissions of several students; unpack them into the folder of the class" }
                : submission;
        }
    }

    // Parses the entries with the platform's naming scheme. The instructor may have added folders or archives by hand, such as work that
    // came by e-mail, so the remaining entries are read as plain folders. What still remains is added to leftOut, where IsRoutine means
    // that the instructor needs no warning.
    private static List<Upload> ReadUploads(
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

/// <summary>The result of reading a download. Each of its entries is either part of one submission or left out.</summary>
/// <param name="Submissions">The submissions, sorted by name.</param>
/// <param name="LeftOut">The entries that are not graded.</param>
/// <param name="IgnoredNames">The names of the submissions that the instructor has chosen to ignore.</param>
/// <param name="Fact">A sentence that tells the instructor how the download was read.</param>
/// <param name="Unpacker">The planned copies, which must be written before the submissions can be read from their paths.</param>
internal sealed record ClassListing(
    IReadOnlyList<ClassSubmission> Submissions, IReadOnlyList<LeftOut> LeftOut, string[] IgnoredNames, string Fact, Unpacker Unpacker)
{
    /// <summary>The platform that the download was read as.</summary>
    public required Platform Platform { get; init; }
}
