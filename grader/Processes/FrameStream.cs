using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Labs.Grader.Processes;

/// <summary>A stream of JSON messages between the grader and a child process, each with a key and its length.</summary>
/// <remarks>Each process gets a random key before it loads the submission, so a message without the key was forged by the
/// submission.</remarks>
internal sealed class FrameStream(Stream stream, byte[] key, JsonSerializerContext json)
{
    /// <summary>The length of a key, in bytes.</summary>
    public const int KeyLength = 16;

    private const int HeadLength = KeyLength + sizeof(int);
    private const int BytesMax = 256 * 1024 * 1024;

    /// <summary>Writes and flushes a message.</summary>
    public void Write<T>(T message)
    {
        // The events of a long run take a large part of a worker's memory, so the head and the text share one buffer.
        using var buffer = new MemoryStream { Position = HeadLength };
        JsonSerializer.Serialize(buffer, message, json.Options);
        var frame = buffer.GetBuffer().AsSpan(0, (int)buffer.Length);
        key.CopyTo(frame);
        BinaryPrimitives.WriteInt32LittleEndian(frame[KeyLength..], frame.Length - HeadLength);
        stream.Write(frame);
        stream.Flush();
    }

    /// <summary>Waits for a message.</summary>
    /// <returns>The message; null at the end of the pipe.</returns>
    /// <exception cref="InvalidDataException">The data is not a valid message, or has the wrong key.</exception>
    public T? Read<T>()
        where T : class
    {
        byte[] head = new byte[HeadLength];
        if (stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false) < head.Length) return null;
        int length = BinaryPrimitives.ReadInt32LittleEndian(head.AsSpan(KeyLength));
        if (!CryptographicOperations.FixedTimeEquals(head.AsSpan(0, KeyLength), key) || length is < 0 or > BytesMax)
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
