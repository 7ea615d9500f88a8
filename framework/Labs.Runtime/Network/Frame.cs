using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Labs.Framework;

namespace Labs.Runtime;

/// <summary>A request or a reply in the form in which it travels over TCP from one process to another.</summary>
/// <remarks>On the wire, a frame consists of the length of the rest (32 bits), the call's number (64 bits), the three strings as UTF-8,
/// each preceded by its length (32 bits), and the payload. All numbers are little-endian.</remarks>
/// <param name="Call">The number that matches a reply to its request on this connection.</param>
/// <param name="Source">The address of the calling node; empty in a reply.</param>
/// <param name="Target">The address of the called node; empty in a reply.</param>
/// <param name="Type">The full name of the request's type; empty in a reply.</param>
/// <param name="Payload">The encoded request or reply.</param>
internal sealed record Frame(long Call, string Source, string Target, string Type, byte[] Payload)
{
    // The limits, in bytes, keep a damaged length from making the receiver buffer gigabytes. TextsSizeMax is the allowance for everything
    // but the payload, which is mainly the three strings.
    private const int PayloadMax = 64 << 20;
    private const int TextsSizeMax = 1 << 20;
    private const int SizeMax = PayloadMax + TextsSizeMax;

    private const int HeaderSize = sizeof(int) + sizeof(long);
    private const int TextLengthsSize = 3 * sizeof(int);

    /// <summary>An upper bound on the encoded size in bytes, which allows for three bytes of UTF-8 per character.</summary>
    public int Size => HeaderSize + TextLengthsSize + (3 * (Source.Length + Target.Length + Type.Length)) + Payload.Length;

    /// <summary>Checks the size of an encoded message before it is sent.</summary>
    /// <exception cref="MessageException">The message is too large. The exception's text is meant for the student.</exception>
    public static void CheckSize(string type, byte[] payload)
    {
        if (payload.Length > PayloadMax)
            throw new MessageException($"This {type} has {payload.Length:N0} bytes, over the limit of {PayloadMax:N0}. Send it in parts.");
    }

    /// <summary>Encodes the frame.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        var span = output.GetSpan(Size);
        // The frame's length comes first, but is filled in last, when the strings' encoded sizes are known.
        int end = HeaderSize;
        BinaryPrimitives.WriteInt64LittleEndian(span[sizeof(int)..], Call);
        foreach (string text in (ReadOnlySpan<string>)[Source, Target, Type])
        {
            int length = Encoding.UTF8.GetBytes(text, span[(end + sizeof(int))..]);
            BinaryPrimitives.WriteInt32LittleEndian(span[end..], length);
            end += sizeof(int) + length;
        }

        Payload.CopyTo(span[end..]);
        end += Payload.Length;
        BinaryPrimitives.WriteInt32LittleEndian(span, end - sizeof(int));
        output.Advance(end);
    }

    /// <summary>Reads a frame if all of it has arrived, and advances the input to the next one.</summary>
    /// <exception cref="InvalidDataException">The bytes can't be a frame.</exception>
    public static bool TryRead(ref ReadOnlySequence<byte> input, out Frame? frame)
    {
        frame = null;
        var reader = new SequenceReader<byte>(input);
        if (!reader.TryReadLittleEndian(out int length))
            return false;
        if (length is < sizeof(long) + TextLengthsSize or > SizeMax)
            throw new InvalidDataException($"A frame has {(uint)length} bytes, but at most {SizeMax} are allowed.");
        if (reader.Remaining < length)
            return false;

        var end = input.GetPosition(sizeof(int) + length);
        reader = new SequenceReader<byte>(input.Slice(sizeof(int), length));
        reader.TryReadLittleEndian(out long call);
        frame = new Frame(call, ReadText(ref reader), ReadText(ref reader), ReadText(ref reader), reader.UnreadSequence.ToArray());
        input = input.Slice(end);
        return true;
    }

    private static string ReadText(ref SequenceReader<byte> reader) =>
        reader.TryReadLittleEndian(out int length) && length >= 0 && reader.TryReadExact(length, out var text)
            ? Encoding.UTF8.GetString(text)
            : throw new InvalidDataException("A text in a frame is longer than the frame.");
}
