namespace Labs.Grader.Submissions;

/// <summary>A stream whose bytes come from another process, one block at a time.</summary>
/// <param name="fetch">Returns a block with the byte at an offset, and where it begins. A block without that byte ends the stream.</param>
internal sealed class BlockStream(long length, Func<long, (long Start, byte[] Bytes)> fetch) : Stream
{
    private (long Start, byte[] Bytes) _block = (0, []);

    /// <summary>Whether it must be read from start to end.</summary>
    public bool IsSequential { get; init; }

    public override bool CanRead => true;

    public override bool CanSeek => !IsSequential;

    public override bool CanWrite => false;

    public override long Length => length;

    public override long Position
    {
        get;
        set => field = value >= 0 ? value : throw new IOException("a position lies before the start of the file");
    }

    private bool IsInBlock => Position >= _block.Start && Position - _block.Start < _block.Bytes.Length;

    public override int Read(Span<byte> buffer)
    {
        // Some readers take a short read for the end.
        int total = 0;
        while (total < buffer.Length && Position < length)
        {
            if (!IsInBlock) _block = fetch(Position);
            if (!IsInBlock) break;
            var rest = _block.Bytes.AsSpan((int)(Position - _block.Start));
            int count = Math.Min(rest.Length, buffer.Length - total);
            rest[..count].CopyTo(buffer[total..]);
            (Position, total) = (Position + count, total + count);
        }

        return total;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + (origin == SeekOrigin.Begin ? 0 : origin == SeekOrigin.Current ? Position : length);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
