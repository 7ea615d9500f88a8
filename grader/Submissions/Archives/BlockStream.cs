namespace Labs.Grader.Submissions;

/// <summary>A read-only stream over data that another process holds, which fetches the data on demand, one block at a time.</summary>
/// <remarks>Only the latest block is cached.</remarks>
/// <param name="fetch">Given an offset, returns a block that contains the byte there, and the offset at which that block starts. If the
/// block doesn't contain the byte, the data is taken to have ended before <paramref name="length"/>.</param>
internal sealed class BlockStream(long length, Func<long, (long Start, byte[] Bytes)> fetch) : Stream
{
    private (long Start, byte[] Bytes) _block = (0, []);

    /// <summary>Whether readers should read from start to end. This only makes <see cref="CanSeek"/> false, and is not enforced.</summary>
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
        // Fill the buffer even across blocks, because some readers mistake a short read for the end of the stream.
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
