namespace Labs.Grader.Submissions;

/// <summary>Counts what an archive and those inside it have used, and refuses them when they pass a limit.</summary>
/// <remarks>It counts the real bytes, because the sizes that an archive states may be wrong.</remarks>
internal sealed class ArchiveBudget(ArchiveLimits limits)
{
    // The table of contents is in memory before its entries can be counted, so its size has a limit, too.
    private const int ContentsBytesPerEntry = 256;

    private long _entries;
    private long _contentsBytes;
    private long _unpackedBytes;
    private long _keptBytes;

    public bool AllowsAllFiles => limits.AllowsAllFiles;

    /// <summary>Counts files and folders.</summary>
    public void AddEntries(string archive, int count)
    {
        if ((_entries += count) > limits.EntriesMax)
            throw Refusal($"{archive} has more than the limit of {limits.EntriesMax:N0} files and folders");
    }

    /// <summary>Counts bytes of a table of contents.</summary>
    public void AddContents(string archive, int bytes)
    {
        long bytesMax = (long)limits.EntriesMax * ContentsBytesPerEntry;
        if ((_contentsBytes += bytes) > bytesMax)
            throw Refusal($"{archive} has too many files: their list is longer than the limit of {bytesMax / ArchiveLimits.Megabyte} MB");
    }

    /// <summary>Counts unpacked bytes of a tar, 7z or RAR archive.</summary>
    public void AddUnpacked(string archive, int bytes)
    {
        if ((_unpackedBytes += bytes) > limits.UnpackedBytesMax)
            throw Refusal($"{archive} unpacks to more than the limit of {limits.UnpackedBytesMax / ArchiveLimits.Megabyte:N0} MB");
    }

    /// <summary>Whether this many more bytes fit into memory.</summary>
    public bool CanKeep(long bytes) => AllowsAllFiles || _keptBytes + bytes <= ArchiveLimits.KeptBytesMax;

    /// <summary>Counts bytes that stay in memory.</summary>
    public void AddKept(string archive, long bytes)
    {
        if (!CanKeep(bytes)) throw TooMuchToKeep(archive);
        _keptBytes += bytes;
    }

    public InputException TooMuchToKeep(string archive) => Refusal(
        $"the C# files and archives in {archive} unpack to more than the limit of {ArchiveLimits.KeptBytesMax / ArchiveLimits.Megabyte} MB");

    private InputException Refusal(string reason) => new($"{reason}; {limits.Fix}");
}
