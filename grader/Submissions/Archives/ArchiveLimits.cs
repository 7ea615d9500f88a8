namespace Labs.Grader.Submissions;

/// <summary>Limits that keep a huge or malicious archive from exhausting memory, disk or time. They apply to an archive together with all
/// archives nested in it.</summary>
/// <remarks><see cref="ArchiveBudget"/> tracks the totals. This record is sent to the unpacking process as JSON, so it must stay
/// serializable. <c>grader/SUBMISSIONS.md</c> lists the limits for a submission, so update that page when they change.</remarks>
/// <param name="EntriesMax">The maximum number of files and folders.</param>
/// <param name="UnpackedBytesMax">The maximum number of bytes unpacked from tar, 7z and RAR archives. Unlike zip archives, they are
/// unpacked as a whole, including the files that nobody needs.</param>
/// <param name="Fix">The advice that ends the error message when a limit is exceeded.</param>
internal sealed record ArchiveLimits(int EntriesMax, long UnpackedBytesMax, string Fix)
{
    /// <summary>The maximum size of an archive inside another archive, which has to be held in memory.</summary>
    public const int InnerBytesMax = 64 * Megabyte;

    /// <summary>The maximum total size of a student's C# files and nested archives that are unpacked into memory.</summary>
    public const int KeptBytesMax = 128 * Megabyte;

    /// <summary>The maximum number of levels of archives inside the folder or archive that was handed in.</summary>
    public const int NestingMax = 2;

    public const int Megabyte = 1024 * 1024;

    /// <summary>The limits for one student's submission, of which only C# files and archives are read.</summary>
    public static ArchiveLimits Submission { get; } =
        new(EntriesMax: 100_000, UnpackedBytesMax: 1024L * Megabyte, "submit only the lab's source files");

    /// <summary>The limits for the archive with the submissions of a whole class, as an instructor downloads it.</summary>
    public static ArchiveLimits Class { get; } = new(500_000, 16 * 1024L * Megabyte, "unpack it, and name the folder instead")
    {
        AllowsAllFiles = true,
    };

    /// <summary>The limits for listing an archive that may hold a whole class or one submission, to tell from its file names which it is.
    /// The archive may be as large as a class, but is trusted no more than a submission.</summary>
    public static ArchiveLimits PossibleClass { get; } = Class with { AllowsAllFiles = false };

    /// <summary>Whether files of every type can be read, with no <see cref="KeptBytesMax"/> limit. If false, the files of a tar, 7z or RAR
    /// archive appear to be empty, except for C# files and archives.</summary>
    public bool AllowsAllFiles { get; init; }

    /// <summary>Creates the error for an inner archive that doesn't fit into memory.</summary>
    public static InputException TooLargeInside(string name) =>
        new($"{name} is inside another archive and has more than {InnerBytesMax / Megabyte} MB; submit it directly");
}
