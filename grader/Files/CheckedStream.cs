using System.IO.Hashing;

namespace Labs.Grader.Files;

/// <summary>Wraps the stream of a file in an archive, and verifies the CRC-32 that the archive states once the whole file has been
/// read.</summary>
/// <remarks>The libraries that read zip and 7z archives don't verify it, so a corrupted byte would look like a student's own
/// mistake.</remarks>
/// <param name="inner">The unpacked content, which is disposed with this stream.</param>
/// <param name="name">The file's name, for the error message.</param>
/// <param name="length">The unpacked size that the archive states.</param>
internal sealed class CheckedStream(Stream inner, string name, long length, uint checksum) : Stream
{
    private readonly Crc32 _crc = new();
    private long _position;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => length;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    /// <exception cref="InvalidDataException">The file has ended, and its checksum is wrong.</exception>
    public override int Read(Span<byte> buffer)
    {
        int count = inner.Read(buffer);
        _crc.Append(buffer[..count]);
        _position += count;

        // Don't wait for a read that returns 0: a caller that knows the size stops at the last byte, and never makes that read.
        bool hasEnded = _position >= length || (count == 0 && !buffer.IsEmpty);
        if (hasEnded && _crc.GetCurrentHashAsUInt32() != checksum) throw new InvalidDataException($"{name} doesn't match its checksum");
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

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
