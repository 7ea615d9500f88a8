using System.Text.Json.Serialization;
using Labs.Grader.Files;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>The process of <see cref="SandboxedArchives"/> from the inside: it lists archives, and reads their files.</summary>
/// <param name="inbox">The grader's orders.</param>
/// <param name="outgoing">The pipe for reports.</param>
internal sealed class UnpackerSide(OrderInbox<UnpackerOrder> inbox, FrameStream outgoing)
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "unpacker";

    /// <summary>The most bytes of an archive or of a file in one message.</summary>
    public const int BlockBytes = 256 * 1024;

    private readonly Dictionary<int, SourceEntry[]> _archives = [];
    private ArchiveBudget? _budget;
    private (SourceEntry File, long Offset, Stream Stream)? _reading;

    /// <summary>Answers orders until the grader closes the pipe.</summary>
    /// <returns>Never returns: the process ends with the pipe.</returns>
    public static int Run(ChildSide side)
    {
        var inbox = new OrderInbox<UnpackerOrder>(side.Incoming);
        var unpacker = new UnpackerSide(inbox, side.Outgoing);
        while (true)
        {
            var order = inbox.Take();
            if (order.IsReset) unpacker = new UnpackerSide(inbox, side.Outgoing);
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
        catch (Exception error) when (!ProgramFiles.IsLoadError(error))
        {
            return new UnpackerReport { Unreadable = error.Message };
        }
    }

    private ListedFile[] List(int number, ArchiveToOpen open)
    {
        var file = new SourceEntry(open.Name, open.Length, IsLink: false, () => new BlockStream(open.Length, Fetch));
        var names = open.CodePage is { } page ? Encodings.Of(page) : null;
        _archives[number] = [.. Archive.Open(file, _budget ??= new ArchiveBudget(open.Limits), names).Files];
        return Array.ConvertAll(_archives[number], entry => new ListedFile(entry.Path, entry.Length, entry.IsLink));
    }

    private (long Start, byte[] Bytes) Fetch(long offset)
    {
        long start = offset - (offset % BlockBytes);
        outgoing.Write(new UnpackerReport { Needs = start });
        return (start, inbox.Take().Block!);
    }

    // A packed file can only be read from its start, so the last one stays open.
    private byte[] Read(SourceEntry file, BlockToRead wanted)
    {
        byte[] block = new byte[Math.Clamp(file.Length - wanted.Offset, 0, wanted.Count)];
        var (offset, stream) = _reading is { } last && ReferenceEquals(last.File, file) && last.Offset == wanted.Offset
            ? (last.Offset, last.Stream)
            : (0, file.Open());
        _reading = null;
        for (int skipped = 1; offset < wanted.Offset && skipped > 0; offset += skipped)
            skipped = stream.Read(block, 0, (int)Math.Min(block.Length, wanted.Offset - offset));
        int count = stream.ReadAtLeast(block, block.Length, throwOnEndOfStream: false);
        _reading = (file, offset + count, stream);
        return block[..count];
    }
}

/// <summary>A message to the process that unpacks, in which exactly one of the other values is set.</summary>
/// <param name="Archive">The archive's number in its submission.</param>
internal sealed record UnpackerOrder(int Archive)
{
    /// <summary>Whether to forget all archives, because the next submission begins. This order has no answer.</summary>
    public bool IsReset { get; init; }

    /// <summary>The archive to list.</summary>
    public ArchiveToOpen? Open { get; init; }

    /// <summary>The part of a file to unpack.</summary>
    public BlockToRead? Read { get; init; }

    /// <summary>The block of the archive that the process has asked for.</summary>
    public byte[]? Block { get; init; }
}

/// <summary>An archive, with the code page of its names if the user has given one.</summary>
internal sealed record ArchiveToOpen(string Name, long Length, ArchiveLimits Limits, int? CodePage);

/// <summary>A part of a file, which is named by its place in the archive's list.</summary>
internal sealed record BlockToRead(int File, long Offset, int Count);

/// <summary>A <see cref="SourceEntry"/> without its content.</summary>
internal sealed record ListedFile(string Path, long Length, bool IsLink);

/// <summary>A message from the process that unpacks, in which exactly one value is set.</summary>
internal sealed class UnpackerReport
{
    /// <summary>The offset of a block of the archive that the process needs before it can answer.</summary>
    public long? Needs { get; set; }

    /// <summary>The archive's files.</summary>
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
