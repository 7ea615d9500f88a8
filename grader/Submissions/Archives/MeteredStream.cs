namespace Labs.Grader.Submissions;

/// <summary>A read-only wrapper that reports how many bytes are read from a stream, so that a limit can be enforced while a library does
/// the reading.</summary>
/// <param name="inner">The wrapped stream, which is disposed with the wrapper.</param>
internal sealed class MeteredStream(Stream inner) : Stream
{
    /// <summary>Called after each read with the number of bytes in that read. It may throw to abort the reading. Null turns metering
    /// off.</summary>
    public Action<int>? Meter { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => inner.CanSeek;

    public override bool CanWrite => false;

    public override long Length => inner.Length;

    public override long Position
    {
        get => inner.Position;
        set => inner.Position = value;
    }

    public override int Read(Span<byte> buffer)
    {
        int count = inner.Read(buffer);
        Meter?.Invoke(count);
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => inner.Seek(offset, origin);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) inner.Dispose();
        base.Dispose(disposing);
    }
}
