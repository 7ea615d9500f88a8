using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Labs.Grader.Processes;

/// <summary>Sends and receives JSON messages between the grader and a child process, and rejects messages that lack their shared
/// key.</summary>
/// <remarks>
/// <para>A submission runs inside the child, so it might write a forged result into the pipe. To detect that, each child gets a random key
/// before it loads the submission, and every message must begin with that key.</para>
/// <para>A frame consists of the key, the length of the content as a little-endian 32-bit integer, and the content as UTF-8 JSON. This
/// class does no locking, so only one thread may write at a time, and only one may read.</para>
/// </remarks>
/// <param name="json">The source-generated serializer, which must list every type of message that is sent or received.</param>
internal sealed class FrameStream(Stream stream, byte[] key, JsonSerializerContext json)
{
    /// <summary>The length of a key, in bytes.</summary>
    public const int KeyLength = 16;

    private const int HeaderLength = KeyLength + sizeof(int);
    private const int ContentBytesMax = 256 * 1024 * 1024;

    /// <summary>Writes and flushes a message.</summary>
    public void Write<T>(T message)
    {
        // A message with the events of a long run can fill much of a worker's heap. To avoid copying it, leave room for the header at the
        // start of the buffer, and fill in the header afterwards.
        using var buffer = new MemoryStream { Position = HeaderLength };
        JsonSerializer.Serialize(buffer, message, json.Options);
        var frame = buffer.GetBuffer().AsSpan(0, (int)buffer.Length);
        key.CopyTo(frame);
        BinaryPrimitives.WriteInt32LittleEndian(frame[KeyLength..], frame.Length - HeaderLength);
        stream.Write(frame);
        stream.Flush();
    }

    /// <summary>Waits for a message.</summary>
    /// <returns>The message; null if the stream ends, even in the middle of a frame.</returns>
    /// <exception cref="InvalidDataException">The data is not a valid message, or has the wrong key.</exception>
    public T? Read<T>()
        where T : class
    {
        byte[] header = new byte[HeaderLength];
        if (stream.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length) return null;
        int length = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(KeyLength));
        if (!CryptographicOperations.FixedTimeEquals(header.AsSpan(0, KeyLength), key) || length is < 0 or > ContentBytesMax)
            throw new InvalidDataException("the frame does not begin with the key");

        byte[] content = new byte[length];
        if (stream.ReadAtLeast(content, length, throwOnEndOfStream: false) < length) return null;
        try
        {
            return JsonSerializer.Deserialize<T>(content, json.Options) ?? throw new InvalidDataException("the frame is empty");
        }
        catch (JsonException error)
        {
            throw new InvalidDataException("the frame is not JSON", error);
        }
    }
}
