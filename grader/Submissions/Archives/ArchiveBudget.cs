namespace Labs.Grader.Submissions;

/// <summary>Guards against archive bombs: totals what an archive and the archives nested in it consume, and throws an
/// <see cref="InputException"/> as soon as a total exceeds its limit.</summary>
/// <remarks>Callers must report the bytes that they really read or allocate, because the sizes that an archive states may be wrong. The
/// <c>archive</c> parameters are only names for the error message.</remarks>
internal sealed class ArchiveBudget(ArchiveLimits limits)
{
    // A zip archive's index (its table of contents) is loaded into memory before its entries can be counted, so its size needs a limit,
    // too. That limit is this average size times the permitted number of entries.
    private const int IndexBytesPerEntry = 256;

    private long _entries;
    private long _indexBytes;
    private long _unpackedBytes;
    private long _keptBytes;

    /// <summary>Whether files of every type may be read, as in the archive of a whole class. From a student's archive, only C# files and
    /// nested archives are needed, and <see cref="AddKept"/> limits their total size.</summary>
    public bool AllowsAllFiles => limits.AllowsAllFiles;

    /// <summary>Counts files and folders.</summary>
    public void AddEntries(string archive, int count)
    {
        if ((_entries += count) > limits.EntriesMax)
            throw Refusal($"{archive} has more than the limit of {limits.EntriesMax:N0} files and folders");
    }

    /// <summary>Counts bytes of a zip archive's index, or of the entry names in a tar, 7z or RAR archive.</summary>
    public void AddIndexBytes(string archive, int bytes)
    {
        long bytesMax = (long)limits.EntriesMax * IndexBytesPerEntry;
        if ((_indexBytes += bytes) > bytesMax)
            throw Refusal($"{archive} has too many files: their list is longer than the limit of {bytesMax / ArchiveLimits.Megabyte} MB");
    }

    /// <summary>Counts bytes that are unpacked from a tar, 7z or RAR archive, including those of files that are then discarded.</summary>
    public void AddUnpacked(string archive, int bytes)
    {
        if ((_unpackedBytes += bytes) > limits.UnpackedBytesMax)
            throw Refusal($"{archive} unpacks to more than the limit of {limits.UnpackedBytesMax / ArchiveLimits.Megabyte:N0} MB");
    }

    /// <summary>Whether <see cref="AddKept"/> would accept this many more bytes. There is no limit if all files are allowed.</summary>
    public bool CanKeep(long bytes) => AllowsAllFiles || _keptBytes + bytes <= ArchiveLimits.KeptBytesMax;

    /// <summary>Counts bytes of file contents that are unpacked into memory to be used.</summary>
    public void AddKept(string archive, long bytes)
    {
        if (!CanKeep(bytes)) throw TooMuchToKeep(archive);
        _keptBytes += bytes;
    }

    public InputException TooMuchToKeep(string archive) => Refusal(
        $"the C# files and archives in {archive} unpack to more than the limit of {ArchiveLimits.KeptBytesMax / ArchiveLimits.Megabyte} MB");

    private InputException Refusal(string reason) => new($"{reason}; {limits.Fix}");
}
