using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Canvas's <i>Download Submissions</i>: the files of each student's latest attempt, all in one folder.</summary>
internal sealed partial record CanvasPlatform() : Platform("canvas", "a download from Canvas", "riveraana_11_2210_lab.zip")
{
    private const int ArchivesOfOneMax = 2;

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var files = entries.Select(entry => (Entry: entry, Readings: CanvasDownload.Readings(entry.Name)))
            .Where(file => file.Readings.Count > 0).ToList();
        var certain = files.Where(file => file.Readings.Count == 1).Select(file => file.Readings[0].Submission).ToHashSet();
        return files.Select(file => UploadOf(file.Entry, file.Readings, certain, settings.Roster))
            .GroupBy(upload => upload.Key)
            .SelectMany(own => own.Select(upload => upload with
            {
                ReplacedBy = [.. own.Where(later => Replaces(later, upload)).Select(later => later.Entry.Name)],
            }));
    }

    /// <inheritdoc/>
    /// <remarks>Other names have two numbers, too, such as <c>ds_2026_4006831_rivera.zip</c> and <c>alice_2026_10_15.zip</c>.</remarks>
    protected override int Evidence(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var files = entries.Select(entry => (Entry: entry, Readings: CanvasDownload.Readings(entry.Name)))
            .Where(file => file.Readings.Count > 0)
            .Select(file => (file.Entry, Download: file.Readings[0], IsClear: file.Readings.Count == 1))
            .ToList();
        if (files.Count == 0 || files.Count < entries.Except(files.Select(file => file.Entry)).Count(entry => entry.IsContainer)) return 0;
        // Canvas has loose sources, marks and texts, which no folder of archives has.
        if (files.Exists(file => !file.Entry.IsContainer && (file.Download.Number == 0 || ClassEntry.IsCode(file.Entry.Name))))
            return files.Count;
        if (files.Exists(file => file.Download.IsLate || file.Download.Author.Length == 0)) return files.Count;
        var users = files.Where(file => file.IsClear).GroupBy(file => file.Download.AuthorId, file => file.Download).ToList();
        bool hasNamesakes = users.Count(own => own.DistinctBy(file => file.Author).Count() > 1) * 2 > users.Count;
        bool hasOwnNames = files.Count(file => file.IsClear && IsOwnName(file.Download, settings.Roster)) * 2 > files.Count;
        bool isOneUser = users is [var only] && only.Count() == files.Count
            && (files.Count(file => file.Entry.IsContainer) > ArchivesOfOneMax || (files.Count > 1 && only.Key is ['2', '0', _, _]));
        return hasNamesakes || hasOwnNames || isOneUser ? 0 : files.Count;
    }

    // Canvas's file names have the student's name and two ids of Canvas. A login, a student number or a date has another source.
    private static bool IsOwnName(CanvasDownload file, Roster roster) =>
        Date().IsMatch($"{file.Number}") || roster.HasOwnId($"{file.Number}")
        || (roster.Index.Find(file.Person with { Name = "" }).Rows.Count == 0
            && (roster.HasOwnId(file.AuthorId) || (roster.HasOwnId(file.Author) && roster.Index.Find(file.Person).Rows.Count == 0)));

    private static Upload UploadOf(ClassEntry entry, IReadOnlyList<CanvasDownload> readings, HashSet<string> certain, Roster roster)
    {
        var chosen = Choose(readings, certain, roster);
        var file = chosen ?? readings[0];
        return new Upload(entry, file.Submission, chosen is null ? [.. readings.Select(reading => reading.Person)] : [file.Person])
        {
            FileName = file.FileName,
            Aside = file.Number == 0 ? "a text or a link" : null,
            Doubt = chosen is null ? $"may be from the Canvas user {readings[0].AuthorId} or {readings[1].AuthorId}" : null,
            Canvas = file,
        };
    }

    // Null if nothing shows which of two readings is right.
    private static CanvasDownload? Choose(IReadOnlyList<CanvasDownload> readings, HashSet<string> certain, Roster roster)
    {
        if (readings is not [var first, var second]) return readings[0];
        if (readings.Where(reading => certain.Contains(reading.Submission) || IsConfirmed(reading, roster)).ToArray() is [var only])
            return only;
        // Without a roster, only the name of the submission's folder depends on the choice.
        if (roster.Members.Count == 0) return first;
        // A group's small number may be some user's by chance, but a file's number hardly is.
        return roster.Index.Find(first.Person).Rows.Count == 0 && roster.Index.Find(second.Person).IsCertain ? second : null;
    }

    private static bool IsConfirmed(CanvasDownload reading, Roster roster)
    {
        var named = roster.Index.Find(reading.Person with { Ids = [] }).Rows.Concat(roster.Group(reading.Author));
        return named.Any(member => member.Person.IdOf(IdKind.Canvas) is not { } id || id == reading.AuthorId);
    }

    // All files in one download are from one attempt, but a folder may have several downloads. Canvas numbers a file whose name the
    // student has used before, as 'lab-1.zip', and does the same for two files of one name in one attempt.
    private static bool Replaces(Upload later, Upload earlier)
    {
        if (earlier.Entry.Files is not null || (later.Canvas, earlier.Canvas) is not ({ } newer, { } older)) return false;
        if (newer.IsLate != older.IsLate) return newer.IsLate && later.Aside is null && newer.Number >= older.Number;
        string original = CopyNumber().Replace(newer.FileName, "");
        return newer.Number > older.Number && newer.FileName != original
            && (earlier.Entry.IsContainer
                ? original == CopyNumber().Replace(older.FileName, "") && !AreDisjoint(later.Entry, earlier.Entry)
                : original == older.FileName);
    }

    private static bool AreDisjoint(ClassEntry one, ClassEntry other)
    {
        try
        {
            if (one.IsLink || other.IsLink) return true;
            using HandedInFiles first = one.OpenOnDisk(), second = other.OpenOnDisk();
            return !first.Sources.IntersectBy(second.Sources.Select(NameOf), NameOf).Any();
        }
        catch (Exception error) when (error is InputException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return false;
        }

        static string NameOf(SourceEntry file) => Path.GetFileName(file.Path);
    }

    [GeneratedRegex(@"-[0-9]+(?=\.[^.]+$|\.tar\.gz$)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CopyNumber();

    [GeneratedRegex(
        "^20[0-9]{2}(0[1-9]|1[0-2])[0-3][0-9]([0-9]{4}|[0-9]{6})?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Date();
}
