using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Labs.Framework;

namespace Labs.Wire.Tests;

/// <summary>Checks that decoding any bytes from a socket or a file returns a value or throws a <see cref="MessageException"/>, and uses
/// memory in proportion to their number.</summary>
internal sealed class HostileBytesTests
{
    // The codes of MessagePack that are followed by a length of 32 bits: binary, extension, string, array and map.
    private static readonly byte[] LengthCodes = [0xC6, 0xC9, 0xDB, 0xDD, 0xDF];

    // Pieces that keep JSON valid, or nearly so.
    private static readonly string[] JsonPieces =
        ["null", "0", "-1", "1e999", "0.5", "true", "\"\"", "\"x\"", "\"\\uD800\"", "[]", "[[]]", "[null]", "{}", "{\"$type\":1}", "[0,0,0]"];

    // The first use of a type builds its shape, which takes memory whatever the bytes are.
    [OneTimeSetUp]
    public void BuildShapes()
    {
        var source = new EverythingSource(0);
        for (int i = 0; i < 20; i++)
            LabCodec.Decode<Everything>(LabCodec.Encode(source.Next()));
        LabCodec.Decode<Tree>(LabCodec.Encode(new Tree(1, [])));
    }

    [Test]
    public void Random_bytes_give_a_value_or_a_MessageException([Range(1, 4)] int seed)
    {
        var random = new Random(seed);
        for (int i = 0; i < 500; i++)
        {
            byte[] bytes = new byte[random.Next(200)];
            random.NextBytes(bytes);
            Decode<Tree>(bytes);
            Decode<Everything>(bytes);
            Decode(bytes, LabCodec.Decode<Everything>);
        }
    }

    [Test]
    public void Corrupted_JSON_gives_a_value_or_a_MessageException([Range(1, 8)] int seed)
    {
        var random = new Random(seed);
        var source = new EverythingSource(seed);
        int refused = 0;
        for (int i = 0; i < 250; i++)
        {
            byte[] bytes = LabCodec.Encode(source.Next());
            if (random.Next(3) == 0)
                Change(ref bytes, random);
            else
                bytes = WithOtherValue(bytes, random);
            refused += Decode(bytes, LabCodec.Decode<Everything>) is null ? 1 : 0;
        }

        Assert.That(refused, Is.InRange(50, 249));
    }

    [TestCase("{\"Value\":1,\"Children\":[", "more than 200 records are nested inside each other")]
    [TestCase("[", "it found a list in place of a Tree")]
    public void Nested_JSON_has_the_same_depth_limit(string level, string reason) => Assert.That(
        () => LabCodec.Decode<Tree>(string.Concat(Enumerable.Repeat(level, 100_000))),
        Throws.TypeOf<MessageException>().With.Message.Contains(reason));

    [Test]
    public void Corrupted_messages_give_a_value_or_a_MessageException([Range(1, 8)] int seed)
    {
        var random = new Random(seed);
        var source = new EverythingSource(seed);
        int refused = 0;
        for (int i = 0; i < 250; i++)
        {
            byte[] bytes = MessageCodec.Encode(source.Next());
            for (int changes = random.Next(1, 4); changes > 0; changes--)
                Change(ref bytes, random);
            refused += Decode<Everything>(bytes) is null ? 1 : 0;
        }

        Assert.That(refused, Is.InRange(50, 249));
    }

    [Test]
    public void A_false_length_of_two_billion_allocates_little_memory()
    {
        foreach (byte code in LengthCodes)
        {
            byte[] member = [code, 0x7F, 0xFF, 0xFF, 0xFF, 1, 2, 3];

            Assert.That(Decode<Has<byte[]>>([0x91, .. member]), Is.Null);
            Assert.That(Decode<Has<string>>([0x91, .. member]), Is.Null);
            Assert.That(Decode<Has<List<int>>>([0x91, .. member]), Is.Null);
            Assert.That(Decode<Has<Dictionary<int, int>>>([0x91, .. member]), Is.Null);
            Assert.That(Decode<Has<HashSet<int>>>([0x91, .. member]), Is.Null);
            Assert.That(Decode<Has<Tuple<int, int>>>([0x91, .. member]), Is.Null);
            Assert.That(Decode<Command>([0x92, .. member]), Is.Null);
            Assert.That(Decode<Has<int>>(member), Is.Null);
        }
    }

    [Test]
    public void Nested_lists_with_false_lengths_allocate_little_memory()
    {
        // Each level is a Tree: an array of two with its number, and a list whose stated length is that of all remaining bytes.
        byte[] bytes = new byte[1_000_000];
        for (int at = 0, depth = 0; depth < 190; depth++)
        {
            (bytes[at], bytes[at + 1], bytes[at + 2]) = (0x92, 1, 0xDD);
            BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(at + 3), bytes.Length - at - 7);
            at += 7;
        }

        Assert.That(Decode<Tree>(bytes), Is.Null);
    }

    [Test]
    public void Nested_records_have_a_depth_limit()
    {
        byte[] bytes = [.. Enumerable.Repeat<byte[]>([0x92, 1, 0x91], 100_000).SelectMany(level => level)];

        Assert.That(
            () => MessageCodec.Decode<Tree>(bytes),
            Throws.TypeOf<MessageException>().With.Message.EndsWith("they nest more than 200 records inside each other"));
    }

    [Test]
    public void Nested_kinds_have_the_same_depth_limit()
    {
        byte[] level = [0x92, 0xAD, .. "Command.Batch"u8, 0x91, 0x91];
        byte[] bytes = [.. Enumerable.Repeat(level, 100_000).SelectMany(one => one)];

        Assert.That(
            () => MessageCodec.Decode<Command>(bytes),
            Throws.TypeOf<MessageException>().With.Message.EndsWith("they nest more than 200 records inside each other"));
    }

    private static T? Decode<T>(byte[] bytes)
        where T : class => Decode(bytes, MessageCodec.Decode<T>);

    private static T? Decode<T>(byte[] bytes, Func<ReadOnlyMemory<byte>, T> decode)
        where T : class
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        T? value = null;
        try
        {
            value = decode(bytes);
        }
        catch (MessageException)
        {
            // An exception is one of the two allowed results.
        }

        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.That(allocated, Is.LessThan(200_000 + (100 * bytes.Length)));
        return value;
    }

    // Replaces a random value, with all that it contains.
    private static byte[] WithOtherValue(byte[] json, Random random)
    {
        var reader = new Utf8JsonReader(json);
        int at = random.Next(json.Length);
        while (reader.BytesConsumed <= at
            || reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.EndArray or JsonTokenType.EndObject)
        {
            if (!reader.Read())
                return json[..at];
        }

        int start = (int)reader.TokenStartIndex;
        reader.Skip();
        byte[] piece = Encoding.UTF8.GetBytes(JsonPieces[random.Next(JsonPieces.Length)]);
        return [.. json[..start], .. piece, .. json[(int)reader.BytesConsumed..]];
    }

    private static void Change(ref byte[] bytes, Random random)
    {
        int at = random.Next(bytes.Length);
        switch (random.Next(4))
        {
            case 0:
                bytes[at] = (byte)random.Next(256);
                break;
            case 1:
                bytes[at] = LengthCodes[random.Next(LengthCodes.Length)];
                break;
            case 2:
                bytes = [.. bytes[..at], .. bytes[random.Next(bytes.Length)..]];
                break;
            default:
                bytes = bytes[..Math.Max(1, at)];
                break;
        }
    }

    private sealed record Has<T>(T Value);
}
