using System.Collections.Immutable;
using Nerdbank.MessagePack;

namespace Labs.Wire.Tests;

/// <summary>Compares the format with its description in FORMAT.md, using another library to read it.</summary>
internal sealed class FormatTests
{
    private static readonly TestCaseData[] Examples =
    [
        Example(new Put("x", null, 3), """["x",null,3]"""),
        Example(new Has<Point?>(new Point(-2, "y")), """[[-2,"y"]]"""),
        Example(new Has<bool>(true), "[true]"),
        Example(new Has<char>('a'), "[97]"),
        Example(new Has<DayOfWeek>((DayOfWeek)(-1)), "[-1]"),
        Example(new Has<ulong>(ulong.MaxValue), "[18446744073709551615]"),
        Example(new Has<TimeSpan>(TimeSpan.FromMilliseconds(1)), "[10000]"),
        Example(new Has<double>(0.1), "[0.1]"),
        Example(new Has<decimal>(-1.50m), """["-1.50"]"""),
        Example(new Has<UInt128>(UInt128.MaxValue), """["340282366920938463463374607431768211455"]"""),
        Example(new Has<ImmutableArray<string>>(["ä", "b"]), """[["ä","b"]]"""),
        Example(new Has<List<byte>>([1, 2]), """["msgpack binary as base64: AQI="]"""),
        Example(new Has<Guid>(new("00010203-0405-0607-0809-0a0b0c0d0e0f")), """["msgpack binary as base64: AAECAwQFBgcICQoLDA0ODw=="]"""),
        Example(new Has<Dictionary<string, int>>(new() { ["b"] = 1, ["a"] = 2 }), """[{"b":1,"a":2}]"""),
        Example(new Has<HashSet<string>>(["b", "a"]), """[["b","a"]]"""),
        Example(new Has<KeyValuePair<string, (int, bool)>>(new("k", (1, true))), """[["k",[1,true]]]"""),
        Example(new Has<(int, int, int, int, int, int, int, int)>((1, 2, 3, 4, 5, 6, 7, 8)), "[[1,2,3,4,5,6,7,8]]"),
        Example<Command>(new Command.Put("x", 3), """["Command.Put",["x",3]]"""),
    ];

    [TestCaseSource(nameof(Examples))]
    public void Another_library_can_read_the_encoded_messages(byte[] bytes, string expected) =>
        Assert.That(new MessagePackSerializer().ConvertToJson(bytes), Is.EqualTo(expected));

    [Test]
    public void The_example_in_the_description_is_right() =>
        Assert.That(Convert.ToHexString(MessageCodec.Encode(new Put("x", null, 3))), Is.EqualTo("93A178C003"));

    private static TestCaseData Example<T>(T value, string expected)
        where T : class => new(MessageCodec.Encode(value), expected);

    private sealed record Put(string Key, string? Value, int Version);

    private sealed record Has<T>(T Value);
}
