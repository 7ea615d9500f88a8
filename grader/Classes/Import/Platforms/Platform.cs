namespace Labs.Grader.Classes;

/// <summary>Knows how one source of submissions, such as Canvas or a folder of Git clones, names its files and folders.</summary>
/// <remarks>The instructor gives the grader a <i>download</i>: an archive or folder with the work of the whole class. Its top-level files
/// and folders are its <i>entries</i>. Each platform encodes authors and times in them differently, and a subclass translates its form into
/// <see cref="Upload"/> records. To support another platform, derive from this class and add an instance to <see cref="All"/>.</remarks>
/// <param name="Name">The value of the option <c>--platform</c> that selects this platform.</param>
/// <param name="Title">How messages refer to such a download, as in "a download from Moodle".</param>
/// <param name="Example">A typical name of an entry, for error messages.</param>
internal abstract record Platform(string Name, string Title, string Example)
{
    /// <summary>Folders and archives that are named after their authors.</summary>
    public static Platform Folders { get; } = new FolderPlatform("folders", "one folder or archive for each student", "alice");

    /// <summary>Clones of repositories that are named after their authors.</summary>
    public static Platform Git { get; } = new FolderPlatform("git", "a folder of Git clones", "lab2-alice");

    /// <summary>All platforms, in the order that breaks ties in <see cref="Detect"/>. Canvas's names are the least distinctive, so it comes
    /// after the other learning platforms.</summary>
    public static IReadOnlyList<Platform> All { get; } =
    [
        new GradescopePlatform(), new MoodlePlatform(), new BlackboardPlatform(), new BrightspacePlatform(), new CanvasPlatform(),
        Git, Folders,
    ];

    /// <summary>The name of the file that lists a download's submissions; null if there is none.</summary>
    public virtual string? IndexName => null;

    /// <summary>Detects where a download is from, by choosing the platform that recognizes the most entries.</summary>
    /// <remarks>If no platform recognizes any, the result is <see cref="Git"/> if most of the folders and archives are clones, and
    /// otherwise <see cref="Folders"/>.</remarks>
    public static Platform Detect(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var (best, count) = All.Select(platform => (platform, Count: platform.CountRecognized(entries, settings))).MaxBy(one => one.Count);
        if (count > 0) return best;

        // An entry has Files only if it is inside an archive, so this counts the clones on the disk.
        int clones = entries.Count(entry => entry is { IsFolder: true, Files: null } && Path.Exists(Path.Combine(entry.Path, ".git")));
        return clones * 2 > entries.Count(entry => entry.IsContainer) ? Git : Folders;
    }

    /// <summary>Returns one upload for each entry whose name has this platform's form, and skips the other entries.</summary>
    /// <exception cref="InputException">The platform's list of the submissions is damaged.</exception>
    public abstract IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings);

    /// <summary>Counts the entries that show that a download is from this platform.</summary>
    protected virtual int CountRecognized(IReadOnlyList<ClassEntry> entries, ImportSettings settings) => 0;
}

/// <summary>One file or folder that a student or group has handed in, with what the platform says about its authors and time.</summary>
/// <remarks>The uploads that were handed in together form an <i>attempt</i> (see <see cref="Attempts"/>).</remarks>
/// <param name="Submission">The name that the platform suggests for the submission to which the upload belongs.</param>
internal sealed record Upload(ClassEntry Entry, string Submission, IReadOnlyList<Person> Authors)
{
    /// <summary>Groups the uploads into submissions: it is the same for all uploads of one student or group, in all attempts.</summary>
    public string Key { get; init; } = Submission;

    /// <summary>The name that the student gave the file; null if the entry is a folder or an archive that the platform made.</summary>
    public string? FileName { get; init; }

    /// <summary>The submission time, which all uploads of one attempt share; null if the download gives none.</summary>
    public Moment? At { get; init; }

    /// <summary>The submission time in the receipt file that Blackboard adds to an attempt; null if there is none.</summary>
    public Moment? ReceiptAt { get; init; }

    /// <summary>The text of a submission time that could not be parsed, so that the instructor can be asked; otherwise null.</summary>
    public string? UnreadTime { get; init; }

    /// <summary>Null for a student's work. For anything else, a description for messages, such as "Blackboard's receipt".</summary>
    public string? NonWorkDescription { get; init; }

    /// <summary>The names of the entries that are later versions of this upload. This orders the attempts if there are no times.</summary>
    public IReadOnlyList<string> ReplacedBy { get; init; } = [];

    /// <inheritdoc cref="ClassSubmission.Doubt"/>
    public string? Doubt { get; init; }

    /// <summary>The parsed file name, if the upload is from Canvas; otherwise null.</summary>
    public CanvasFileName? Canvas { get; init; }
}
