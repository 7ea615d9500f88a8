using System.Text.Json.Serialization;
using Labs.Grader.Files;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>The main loop of the sandboxed child process that lists and unpacks students' archives for <see cref="SandboxedArchives"/>, so
/// that a malicious archive can't harm the grader.</summary>
/// <remarks>
/// <para>The grader sends an <see cref="UnpackerOrder"/>, either to list an archive or to unpack a <i>part</i> (a byte range) of one of its
/// files. The process answers with an <see cref="UnpackerReport"/>. It can't open an archive itself, so before it answers, it asks the
/// grader for each <i>block</i> of the packed archive that it needs.</para>
/// <para>The process is reused for many submissions. An instance of this class holds the state for one submission, and a reset replaces the
/// instance.</para>
/// </remarks>
internal sealed class UnpackerMain(OrderInbox<UnpackerOrder> inbox, FrameStream outgoing)
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "unpacker";

    /// <summary>The most bytes of an archive or of a file in one message.</summary>
    public const int BlockBytes = 256 * 1024;

    private readonly Dictionary<int, SourceEntry[]> _filesByArchive = [];

    // Totals what all archives of the submission consume, and throws an InputException at a limit. The first archive supplies the limits.
    private ArchiveBudget? _budget;

    // The file of the last successful read, whose stream is still open at the end of that part.
    private OpenFile? _lastRead;

    /// <summary>Answers orders until the grader closes the pipe.</summary>
    /// <returns>Never returns, because the inbox kills the process when the pipe closes.</returns>
    public static int Run(ChildSide side)
    {
        var inbox = new OrderInbox<UnpackerOrder>(side.Incoming);
        var unpacker = new UnpackerMain(inbox, side.Outgoing);
        while (true)
        {
            var order = inbox.Take();
            if (order.IsReset) unpacker = new UnpackerMain(inbox, side.Outgoing);
            else side.Outgoing.Write(unpacker.Answer(order));
        }
    }

    private UnpackerReport Answer(UnpackerOrder order)
    {
        try
        {
            return order.Open is { } open
                ? new UnpackerReport { Files = List(order.Archive, open) }
                : new UnpackerReport { Bytes = Read(_filesByArchive[order.Archive][order.Read!.File], order.Read) };
        }
        catch (InputException error)
        {
            return new UnpackerReport { Refused = error.Message };
        }
        // The libraries throw all kinds of exceptions for damaged data. A failure to load the grader's own code is not the archive's fault,
        // so that error is left to end the process.
        catch (Exception error) when (!LoadError.Is(error))
        {
            return new UnpackerReport { Unreadable = error.Message };
        }
    }

    private ListedFile[] List(int number, ArchiveToOpen open)
    {
        // Present the archive as a file whose stream fetches each block from the grader on demand.
        var file = new SourceEntry(open.Name, open.Length, IsLink: false, () => new BlockStream(open.Length, FetchBlock));
        var names = open.CodePage is { } page ? Encodings.Of(page) : null;
        // Opening unpacks a tar, 7z or RAR archive right away. The files of a zip archive are unpacked only when they are read.
        _filesByArchive[number] = [.. Archive.Open(file, _budget ??= new ArchiveBudget(open.Limits), names).Files];
        return Array.ConvertAll(_filesByArchive[number], entry => new ListedFile(entry.Path, entry.Length, entry.IsLink));
    }

    // Runs in the middle of an order, whenever the library reads outside the one block that BlockStream caches. The grader is waiting for
    // the order's result, so its next message is always the block.
    private (long Start, byte[] Bytes) FetchBlock(long offset)
    {
        long start = offset - (offset % BlockBytes);
        outgoing.Write(new UnpackerReport { Needs = start });
        return (start, inbox.Take().Block!);
    }

    // A packed file can only be unpacked from its start. Parts are usually requested in sequence, so continue with the last stream if it
    // stands at the wanted offset. Otherwise, reopen the file and skip ahead.
    private byte[] Read(SourceEntry file, PartToRead wanted)
    {
        byte[] part = new byte[Math.Clamp(file.Length - wanted.Offset, 0, wanted.Count)];
        var open = _lastRead is { } last && ReferenceEquals(last.File, file) && last.Offset == wanted.Offset
            ? last
            : new OpenFile(file, file.Open(), Offset: 0);
        // If reading throws, the stream's position is unknown, and the stream must not be reused.
        _lastRead = null;
        long offset = SkipTo(open, wanted.Offset, buffer: part);
        int count = open.Stream.ReadAtLeast(part, part.Length, throwOnEndOfStream: false);
        _lastRead = open with { Offset = offset + count };
        return part[..count];
    }

    // Reads and discards bytes up to the target offset. Returns the offset reached, which is smaller if the file ends early.
    private static long SkipTo(OpenFile open, long target, byte[] buffer)
    {
        long offset = open.Offset;
        while (offset < target)
        {
            int skipped = open.Stream.Read(buffer, 0, (int)Math.Min(buffer.Length, target - offset));
            if (skipped == 0) break;
            offset += skipped;
        }

        return offset;
    }

    private readonly record struct OpenFile(SourceEntry File, Stream Stream, long Offset);
}

/// <summary>A message from the grader to the unpacking process. Apart from <paramref name="Archive"/>, exactly one property is
/// set.</summary>
/// <param name="Archive">The number that the grader has given to the archive, unique within a submission.</param>
internal sealed record UnpackerOrder(int Archive)
{
    /// <summary>Whether to forget all archives, because the next submission begins. This order has no answer.</summary>
    public bool IsReset { get; init; }

    /// <summary>The archive to list. The answer has <see cref="UnpackerReport.Files"/>.</summary>
    public ArchiveToOpen? Open { get; init; }

    /// <summary>The part of a file to unpack. The answer has <see cref="UnpackerReport.Bytes"/>.</summary>
    public PartToRead? Read { get; init; }

    /// <summary>The block of the archive that the process has asked for with <see cref="UnpackerReport.Needs"/>.</summary>
    public byte[]? Block { get; init; }
}

/// <summary>An archive to list. <paramref name="CodePage"/> is the encoding of its file names; null if the user has named none.</summary>
internal sealed record ArchiveToOpen(string Name, long Length, ArchiveLimits Limits, int? CodePage);

/// <summary>A byte range of an unpacked file. <paramref name="File"/> is an index into the archive's
/// <see cref="UnpackerReport.Files"/>.</summary>
internal sealed record PartToRead(int File, long Offset, int Count);

/// <summary>A <see cref="SourceEntry"/> without its content.</summary>
internal sealed record ListedFile(string Path, long Length, bool IsLink);

/// <summary>A message from the unpacking process to the grader, in which exactly one property is set.</summary>
internal sealed class UnpackerReport
{
    /// <summary>The offset of a block of the archive that the process needs before it can answer.</summary>
    public long? Needs { get; set; }

    public IReadOnlyList<ListedFile> Files { get; set; } = [];

    /// <summary>The requested part of the file, which is shorter than requested if the file ends first.</summary>
    public byte[] Bytes { get; set; } = [];

    /// <summary>The message of an <see cref="InputException"/>, such as an exceeded limit, which is shown to the user as it is.</summary>
    public string? Refused { get; set; }

    /// <summary>The message of any other exception, which the grader reports as damage to the archive.</summary>
    public string? Unreadable { get; set; }
}

/// <summary>JSON types of the messages between the grader and the process that unpacks.</summary>
[JsonSerializable(typeof(UnpackerOrder))]
[JsonSerializable(typeof(UnpackerReport))]
internal sealed partial class UnpackerJson : JsonSerializerContext;
