namespace Labs.Grader.Submissions;

/// <summary>The limits for an archive, together with all archives inside it.</summary>
/// <param name="EntriesMax">The most files and folders.</param>
/// <param name="UnpackedBytesMax">The most bytes that are unpacked from a tar, 7z or RAR archive, which has to be read as a whole.</param>
/// <param name="Fix">What to do about an archive that is too large.</param>
internal sealed record ArchiveLimits(int EntriesMax, long UnpackedBytesMax, string Fix)
{
    public const int InnerBytesMax = 64 * Megabyte;

    /// <summary>The most bytes of a student's C# files and inner archives that are unpacked into memory.</summary>
    public const int KeptBytesMax = 128 * Megabyte;

    /// <summary>The most levels of archives inside the folder or archive that was handed in.</summary>
    public const int NestingMax = 2;

    public const int Megabyte = 1024 * 1024;

    /// <summary>The limits for one student's submission, of which only C# files and archives are read.</summary>
    public static ArchiveLimits Submission { get; } = new(100_000, 1024L * Megabyte, "submit only the lab's source files");

    /// <summary>The limits for the download of a class, of which all files can be read.</summary>
    public static ArchiveLimits Class { get; } = new(500_000, 16 * 1024L * Megabyte, "unpack it, and name the folder instead")
    {
        AllowsAllFiles = true,
    };

    /// <summary>The limits for finding out from its names whether an archive is the download of a class.</summary>
    public static ArchiveLimits PossibleClass { get; } = Class with { AllowsAllFiles = false };

    /// <summary>Whether all files can be read. Otherwise, only C# files and archives can.</summary>
    public bool AllowsAllFiles { get; init; }

    /// <summary>Creates the error for an inner archive that doesn't fit into memory.</summary>
    public static InputException TooLargeInside(string name) =>
        new($"{name} is inside another archive and has more than {InnerBytesMax / Megabyte} MB; submit it directly");
}
