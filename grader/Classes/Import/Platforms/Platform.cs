namespace Labs.Grader.Classes;

/// <summary>A source of submissions, with the reader of its names.</summary>
/// <param name="Name">The name for the option <c>--platform</c>.</param>
/// <param name="Title">The words for a download in a sentence.</param>
/// <param name="Example">A name in a download.</param>
internal abstract record Platform(string Name, string Title, string Example)
{
    /// <summary>Folders and archives that are named after their authors.</summary>
    public static Platform Folders { get; } = new FolderPlatform("folders", "one folder or archive for each student", "alice");

    /// <summary>Clones of repositories that are named after their authors.</summary>
    public static Platform Git { get; } = new FolderPlatform("git", "a folder of Git clones", "lab2-alice");

    /// <summary>All platforms. Canvas's names are the least distinctive, so it comes after the other learning platforms.</summary>
    public static IReadOnlyList<Platform> All { get; } =
    [
        new GradescopePlatform(), new MoodlePlatform(), new BlackboardPlatform(), new BrightspacePlatform(), new CanvasPlatform(),
        Git, Folders,
    ];

    /// <summary>The name of the file that lists a download's submissions; null if there is none.</summary>
    public virtual string? IndexName => null;

    /// <summary>Decides what a download is: the platform that explains the most names, or else clones or folders.</summary>
    public static Platform Of(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var (best, count) = All.Select(platform => (platform, Count: platform.Evidence(entries, settings))).MaxBy(one => one.Count);
        if (count > 0) return best;
        int clones = entries.Count(entry => entry is { IsFolder: true, Files: null } && Path.Exists(Path.Combine(entry.Path, ".git")));
        return clones * 2 > entries.Count(entry => entry.IsContainer) ? Git : Folders;
    }

    /// <summary>Reads the entries whose names have this platform's form, each once.</summary>
    /// <exception cref="InputException">The platform's list of the submissions is damaged.</exception>
    public abstract IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings);

    /// <summary>Counts the entries that show that a download is from this platform.</summary>
    protected virtual int Evidence(IReadOnlyList<ClassEntry> entries, ImportSettings settings) => 0;
}

/// <summary>An entry of a download, with the authors and the time that its name shows.</summary>
internal sealed record Upload(ClassEntry Entry, string Submission, IReadOnlyList<Person> Authors)
{
    /// <summary>A text that is the same for all uploads of one student or group, in all attempts.</summary>
    public string Key { get; init; } = Submission;

    /// <summary>The name that the student gave the file; null if the entry is a folder or an archive that the platform made.</summary>
    public string? FileName { get; init; }

    /// <summary>The time, which is the same for all uploads of one attempt; null if the download has none.</summary>
    public Moment? At { get; init; }

    /// <summary>The time in the platform's receipt; null if there is none.</summary>
    public Moment? ReceiptAt { get; init; }

    /// <summary>The time as the download has it, if it can't be read; null for most.</summary>
    public string? UnreadTime { get; init; }

    /// <summary>The kind of entry, if it isn't the student's work, such as "a receipt"; otherwise null.</summary>
    public string? Aside { get; init; }

    /// <summary>The names of the entries that are later versions of this one, if the platform's names have no time.</summary>
    public IReadOnlyList<string> ReplacedBy { get; init; } = [];

    /// <inheritdoc cref="ClassSubmission.Doubt"/>
    public string? Doubt { get; init; }

    /// <summary>The entry's name as Canvas wrote it; null for other platforms.</summary>
    public CanvasDownload? Canvas { get; init; }
}
