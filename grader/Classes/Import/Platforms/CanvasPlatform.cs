using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Reads the authors and attempts from the file names in a <i>Download Submissions</i> of the learning platform Canvas.</summary>
/// <remarks>
/// <para>The download has the files of each student's latest attempt, all in one folder. In <c>riveraana_11_2210_lab.zip</c>, 11 is the
/// student's id in Canvas (<c>AuthorId</c>), 2210 is the file's id (<c>Number</c>), and <c>riveraana_11</c> becomes the submission's name.
/// A text or a link that a student has entered instead of a file has the number 0. These names leave two things open.</para>
/// <para>First, some names have two possible parses: <c>team_1_123_456_lab.zip</c> is from <c>team</c> with the id 1, or from <c>team_1</c>
/// with the id 123. The other files or the roster then decide. If they can't, the upload gets a <c>Doubt</c>, so that the instructor is
/// asked. Without a roster, the first parse is taken instead.</para>
/// <para>Second, the names have no times. If the instructor unpacks several downloads into one folder, <see cref="Replaces"/> must infer
/// which files belong to an earlier attempt.</para>
/// </remarks>
internal sealed partial record CanvasPlatform()
    : Platform(Name: "canvas", Title: "a download from Canvas", Example: "riveraana_11_2210_lab.zip")
{
    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var files = entries.Select(entry => (Entry: entry, Parses: CanvasFileName.PossibleParses(entry.Name)))
            .Where(file => file.Parses.Count > 0).ToList();
        var certainSubmissions = files.Where(file => file.Parses.Count == 1).Select(file => file.Parses[0].Submission).ToHashSet();

        // An upload's Key is its submission's name, so each group holds the files of one author.
        return files.Select(file => UploadOf(file.Entry, file.Parses, certainSubmissions, settings.Roster))
            .GroupBy(upload => upload.Key)
            .SelectMany(ofAuthor => ofAuthor.Select(upload => upload with
            {
                ReplacedBy = [.. ofAuthor.Where(later => Replaces(later, upload)).Select(later => later.Entry.Name)],
            }));
    }

    /// <inheritdoc/>
    protected override int CountRecognized(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        CanvasEvidence.Count(entries, settings.Roster);

    private static Upload UploadOf(
        ClassEntry entry, IReadOnlyList<CanvasFileName> parses, HashSet<string> certainSubmissions, Roster roster)
    {
        var chosen = Choose(parses, certainSubmissions, roster);
        var file = chosen ?? parses[0];
        return new Upload(entry, file.Submission, Authors: chosen is null ? [.. parses.Select(parse => parse.Person)] : [file.Person])
        {
            FileName = file.FileName,
            NonWorkDescription = file.Number == 0 ? "a text or a link" : null,
            Doubt = chosen is null ? $"may be from the Canvas user {parses[0].AuthorId} or {parses[1].AuthorId}" : null,
            Canvas = file,
        };
    }

    // Picks one of a name's parses; returns null if nothing shows which of two is right. "certainSubmissions" holds the submissions, such
    // as 'team_1_123', that have a file with only one parse.
    private static CanvasFileName? Choose(IReadOnlyList<CanvasFileName> parses, HashSet<string> certainSubmissions, Roster roster)
    {
        if (parses is not [var first, var second]) return parses[0];

        var supported = parses.Where(parse => certainSubmissions.Contains(parse.Submission) || IsConfirmed(parse, roster)).ToList();
        if (supported is [var only]) return only;

        // Without a roster, only the name of the submission's folder depends on the choice.
        if (roster.Members.Count == 0) return first;

        // Take the second parse if it identifies a student, perhaps by the id alone, and the first fits nobody. The reverse would be
        // unsafe. In team_1_123_456_lab.zip, the first parse's id, 1, may be the group's number, and equal some user's id by chance. But if
        // 123 were a file's id, it would hardly equal a user's id.
        return roster.Index.Find(first.Person).Candidates.Count == 0 && roster.Index.Find(second.Person).IsCertain ? second : null;
    }

    // Whether the parse's author is the name of a student or a group on the roster, and the parse's id is possible for that student or for
    // a member. The id is possible if the roster has the same Canvas id, or none. Clearing Ids makes Find match by the name alone.
    private static bool IsConfirmed(CanvasFileName parse, Roster roster)
    {
        var named = roster.Index.Find(parse.Person with { Ids = [] }).Candidates.Concat(roster.MembersOfGroup(parse.Author));
        return named.Any(member => member.Person.IdOf(IdKind.Canvas) is not { } id || id == parse.AuthorId);
    }

    // Whether "later" supersedes "earlier", which is a file of the same author. It is called for every pair, in both orders, and relies on
    // Canvas's file ids growing with time.
    private static bool Replaces(Upload later, Upload earlier)
    {
        // If the whole class is still in one archive, that is a single download, which has only one attempt of each student. Only a folder
        // on the disk can mix several downloads.
        if (earlier.Entry.IsInArchive) return false;
        if (later.Canvas is not { } newer || earlier.Canvas is not { } older) return false;

        // An attempt is late or on time as a whole, so a late file replaces an on-time file, whatever their names. But a late text or link,
        // which has a NonWorkDescription, replaces nothing.
        if (newer.IsLate != older.IsLate) return newer.IsLate && later.NonWorkDescription is null && newer.Number >= older.Number;

        // Canvas renames a file whose name the student has used before: the second 'lab.zip' becomes 'lab-1.zip'.
        string originalName = CopySuffix().Replace(newer.FileName, "");
        bool isLaterCopy = newer.Number > older.Number && newer.FileName != originalName;
        if (!isLaterCopy) return false;
        if (!earlier.Entry.IsContainer) return originalName == older.FileName;

        // The earlier file is a container: an archive or a folder. Canvas also renames a file if one attempt has two files of the same
        // name. So two archives without a common source file are taken for two halves of the work, and both are kept.
        return originalName == CopySuffix().Replace(older.FileName, "") && !AreDisjoint(later.Entry, earlier.Entry);
    }

    // Whether two archives have no C# file name in common. A symbolic link counts as disjoint, and an unreadable archive as overlapping.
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

    // The '-1' in 'lab-1.zip' or 'lab-1.tar.gz'.
    [GeneratedRegex(@"-[0-9]+(?=\.[^.]+$|\.tar\.gz$)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CopySuffix();
}
