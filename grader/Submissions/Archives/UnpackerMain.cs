using System.Text.Json.Serialization;
using Labs.Grader.Files;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>The process of <see cref="SandboxedArchives"/> from the inside: it lists archives, and reads their files.</summary>
/// <remarks>The process can't open an archive itself. While it works on an order, it asks the grader for <i>blocks</i> of the packed
/// archive. What it returns of an unpacked file is a <i>part</i>.</remarks>
internal sealed class UnpackerMain(OrderInbox<UnpackerOrder> inbox, FrameStream outgoing)
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "unpacker";

    /// <summary>The most bytes of an archive or of a file in one message.</summary>
    public const int BlockBytes = 256 * 1024;

    private readonly Dictionary<int, SourceEntry[]> _archives = [];
    private ArchiveBudget? _budget;
    private OpenFile? _lastRead;

    /// <summary>Answers orders until the grader closes the pipe.</summary>
    /// <returns>Never returns: the process ends with the pipe.</returns>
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
                : new UnpackerReport { Bytes = Read(_archives[order.Archive][order.Read!.File], order.Read) };
        }
        catch (InputException error)
        {
            return new UnpackerReport { Refused = error.Message };
        }
        catch (Exception error) when (!LoadError.Is(error))
        {
            return new UnpackerReport { Unreadable = error.Message };
        }
    }

    private ListedFile[] List(int number, ArchiveToOpen open)
    {
        var file = new SourceEntry(open.Name, open.Length, IsLink: false, () => new BlockStream(open.Length, FetchBlock));
        var names = open.CodePage is { } page ? Encodings.Of(page) : null;
        _archives[number] = [.. Archive.Open(file, _budget ??= new ArchiveBudget(open.Limits), names).Files];
        return Array.ConvertAll(_archives[number], entry => new ListedFile(entry.Path, entry.Length, entry.IsLink));
    }

    // This runs in the middle of an order, whenever the library reads outside its current block. The next message is always the block.
    private (long Start, byte[] Bytes) FetchBlock(long offset)
    {
        long start = offset - (offset % BlockBytes);
        outgoing.Write(new UnpackerReport { Needs = start });
        return (start, inbox.Take().Block!);
    }

    // A packed file can only be read from its start, so the last one stays open.
    private byte[] Read(SourceEntry file, PartToRead wanted)
    {
        byte[] part = new byte[Math.Clamp(file.Length - wanted.Offset, 0, wanted.Count)];
        var open = _lastRead is { } last && ReferenceEquals(last.File, file) && last.Offset == wanted.Offset
            ? last
            : new OpenFile(file, file.Open(), Offset: 0);
        // If reading fails, the stream's position is unknown.
        _lastRead = null;
        long offset = SkipTo(open, wanted.Offset, buffer: part);
        int count = open.Stream.ReadAtLeast(part, part.Length, throwOnEndOfStream: false);
        _lastRead = open with { Offset = offset + count };
        return part[..count];
    }

    // Returns the offset that it has reached, which is smaller if the file ends early.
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

/// <summary>A message to the process that unpacks, in which exactly one of the other values is set.</summary>
/// <param name="Archive">The archive's number in its submission.</param>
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

/// <summary>An archive, with the code page of its names if the user has given one.</summary>
internal sealed record ArchiveToOpen(string Name, long Length, ArchiveLimits Limits, int? CodePage);

/// <summary>A part of a file, which is named by its place in the archive's list.</summary>
internal sealed record PartToRead(int File, long Offset, int Count);

/// <summary>A <see cref="SourceEntry"/> without its content.</summary>
internal sealed record ListedFile(string Path, long Length, bool IsLink);

/// <summary>A message from the process that unpacks, in which exactly one value is set.</summary>
internal sealed class UnpackerReport
{
    /// <summary>The offset of a block of the archive that the process needs before it can answer.</summary>
    public long? Needs { get; set; }

    public IReadOnlyList<ListedFile> Files { get; set; } = [];

    /// <summary>The part of the file.</summary>
    public byte[] Bytes { get; set; } = [];

    /// <summary>The message of an <see cref="InputException"/>.</summary>
    public string? Refused { get; set; }

    /// <summary>The reason why the library can't read the archive or the file.</summary>
    public string? Unreadable { get; set; }
}

/// <summary>JSON types of the messages between the grader and the process that unpacks.</summary>
[JsonSerializable(typeof(UnpackerOrder))]
[JsonSerializable(typeof(UnpackerReport))]
internal sealed partial class UnpackerJson : JsonSerializerContext;
