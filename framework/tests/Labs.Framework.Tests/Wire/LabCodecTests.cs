using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Framework;

namespace Labs.Wire.Tests;

/// <summary>Checks the JSON of <see cref="LabCodec"/> against FORMAT.md, and what it says about other input.</summary>
internal sealed class LabCodecTests
{
    private const string Id = "00010203-0405-0607-0809-0a0b0c0d0e0f";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private enum Color
    {
        Red,
        Green,
        Lime = Green,
    }

    // Every later release must write and read exactly these texts.
    [Test]
    public void Simple_values_have_the_promised_format()
    {
        AssertFormat<string?>(null, "null");
        AssertFormat((true, false, (int?)null, (int?)3), "[true,false,null,3]");
        AssertFormat((long.MinValue, ulong.MaxValue), "[-9223372036854775808,18446744073709551615]");
        AssertFormat(UInt128.MaxValue, "340282366920938463463374607431768211455");
        AssertFormat(-1.50m, "-1.50");
        AssertFormat<double[]>([0.1, -0.0, 1e16, 1e17, 1e-4, 1.5e-5], "[0.1,-0,10000000000000000,1E+17,0.0001,1.5E-05]");
        AssertFormat<float[]>([1e8f, 1e9f], "[100000000,1E+09]");
        AssertFormat<float[]>([0.1f, float.NaN, float.PositiveInfinity, float.NegativeInfinity], """[0.1,"NaN","Infinity","-Infinity"]""");
        AssertFormat((DayOfWeek.Friday, (DayOfWeek)9, Color.Lime), """["Friday",9,"Green"]""");
        AssertFormat("é😀€£ <a+b>'&/", "\"é😀€£ <a+b>'&/\"");
        AssertFormat("\"\\\n\r\t\0\b\u001f\u007f\u009f\u2028\u2029", """ "\"\\\n\r\t\u0000\u0008\u001F\u007F\u009F\u2028\u2029" """.Trim());
        AssertFormat(('a', '\n', '\uD83D'), """["a","\n",55357]""");
        AssertFormat((TimeSpan.FromSeconds(3), -new TimeSpan(1, 2, 3, 4, 500)), """["00:00:03","-1.02:03:04.5000000"]""");
        AssertFormat(new Guid(Id), $"\"{Id}\"");
    }

    [Test]
    public void Collections_have_the_promised_format()
    {
        AssertFormat<IReadOnlySet<string>>(new HashSet<string> { "b", "a" }, """["b","a"]""");
        AssertFormat((default(ImmutableArray<int>), ImmutableArray<int>.Empty), "[null,[]]");
        AssertFormat<(List<byte>, ReadOnlyMemory<byte>)>(([1, 2], default), """["AQI=",""]""");
        AssertFormat(KeyValuePair.Create("k", (1, 2, 3, 4, 5, 6, 7, 8)), """["k",[1,2,3,4,5,6,7,8]]""");
        AssertFormat(new Dictionary<string, int> { ["$type"] = 1, ["é\""] = 2 }, """{"$type":1,"é\"":2}""");
        AssertFormat(new SortedDictionary<long, bool> { [7] = true, [-1] = false }, """{"-1":false,"7":true}""");
        AssertFormat(new Dictionary<Color, int> { [Color.Red] = 1, [(Color)5] = 2 }, """{"Red":1,"5":2}""");
        AssertFormat(new Dictionary<Guid, int> { [new(Id)] = 1 }, $$"""{"{{Id}}":1}""");
        AssertFormat(new Dictionary<(string, int), bool> { [("x", 3)] = true }, """[[["x",3],true]]""");
        AssertFormat(new Dictionary<char, int> { ['a'] = 1 }, """[["a",1]]""");
    }

    [Test]
    public void Records_have_the_promised_format()
    {
        AssertFormat(new Entry("x", 3), """{"Key":"x","Version":3}""");
        AssertFormat(new WithAttributes(1, 2), """{"Ignored":1,"Renamed":2}""");
        AssertFormat<Command>(new Command.Nothing(), """{"$type":"Command.Nothing"}""");
        AssertFormat<Command>(
            new Command.Batch([new Command.Put("x", 3), null!]),
            """{"$type":"Command.Batch","All":[{"$type":"Command.Put","Key":"x","Value":3},null]}""");
        AssertFormat<Result<int>>(new Result<int>.Ok(1), """{"$type":"LabCodecTests.Result`1.Ok","Value":1}""");
    }

    [Test]
    public void A_kind_has_its_name_however_it_is_declared()
    {
        var put = new Command.Put("x", 3);
        string[] texts = [LabCodec.EncodeToString(put), LabCodec.EncodeToString<Command.OfKey>(put), LabCodec.EncodeToString<Command>(put)];

        Assert.That(texts, Is.All.EqualTo("""{"$type":"Command.Put","Key":"x","Value":3}"""));
        Assert.That(LabCodec.Decode<Command.Put>(texts[0]), Is.EqualTo(put));
        Assert.That(LabCodec.Decode<Command.OfKey>(texts[0]), Is.EqualTo(put));
        Assert.That(LabCodec.Decode<List<Command>>(LabCodec.Encode(new[] { put })), Is.EqualTo([put]));
    }

    [Test]
    public void Random_values_come_back_unchanged([Range(1, 10)] int seed)
    {
        var source = new EverythingSource(seed);
        for (int i = 0; i < 100; i++)
        {
            var value = source.Next();
            byte[] bytes = LabCodec.Encode(value);
            var copy = LabCodec.Decode<Everything>(bytes);

            Assert.That(MessageCodec.Encode(copy).SequenceEqual(MessageCodec.Encode(value)), Is.True, Encoding.UTF8.GetString(bytes));
            Assert.That(LabCodec.EncodeToString(copy), Is.EqualTo(Encoding.UTF8.GetString(bytes)));
            Assert.That(LabCodec.Encode(LabCodec.Decode<Everything>(Rewritten(bytes))).SequenceEqual(bytes), Is.True);
        }

        // Another library must be able to read the JSON. It adds white space, and uses other escapes.
        static string Rewritten(byte[] json) => JsonSerializer.Serialize(JsonElement.Parse(json), Indented);
    }

    [Test]
    public void The_culture_changes_nothing()
    {
        var before = CultureInfo.CurrentCulture;
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        culture.NumberFormat.NegativeSign = "~";
        CultureInfo.CurrentCulture = culture;
        try
        {
            AssertFormat((-1, -0.5, -0.5m, (Color)(-1)), "[-1,-0.5,-0.5,-1]");
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    [Test]
    public void An_enum_can_be_read_from_its_number() => Assert.That(LabCodec.Decode<Color>("1"), Is.EqualTo(Color.Green));

    [Test]
    public void Input_of_another_type_is_refused_with_the_place()
    {
        AssertRefused<Command.Get>("""{"$type":"Command.Put"}""", "it found the kind \"Command.Put\" in place of a Get");
        AssertRefused<Command>("""{"$type":"Add"}""", "it found the kind \"Add\" in place of a Command");
        AssertRefused<Command>("""{"Key":"x"}""", "it found a record without a kind in place of a Command");
        AssertRefused<Command>("""{"$type":"Command.Batch","All":[7]}""", "it found the number 7 in place of a Command in Batch.All");
        AssertRefused<Entry>("""{"Key":"x"}""", "Entry.Version is missing");
        AssertRefused<Entry>("""{"Version":1,"Key":"x"}""", "it found the member \"Version\" in place of Entry.Key");
        AssertRefused<Entry>("""{"Key":"x","Version":1,"Id":2}""", "it found the extra member \"Id\" in an Entry");
        AssertRefused<Entry>("""{"Key":"x","Version":null}""", "it found null in place of an int in Entry.Version");
        AssertRefused<Entry>("""{"Key":"x","Version":"1"}""", "it found \"1\" in place of an int in Entry.Version");
        AssertRefused<byte>("256", "it found the number 256 in place of a byte");
        AssertRefused<double>("1e999", "it found the number 1e999 in place of a double");
        AssertRefused<Color>("\"Blue\"", "it found \"Blue\" in place of a Color");
        AssertRefused<TimeSpan>("\"5\"", "it found \"5\" in place of a TimeSpan");
        AssertRefused<byte[]>("\"a b\"", "it found \"a b\" in place of a byte[]");
        AssertRefused<(int, int)>("[1]", "it found too few items in place of a tuple (int, int)");
        AssertRefused<(int, int)>("[1,2,3]", "it found too many items in place of a tuple (int, int)");
        AssertRefused<HashSet<int>>("[1,1]", "a set has two equal items");
    }

    [Test]
    public void Damaged_input_is_refused_with_the_reason()
    {
        AssertRefused<Entry>(null!, "the input is null");
        AssertRefused<Entry>("", "the input is empty");
        AssertRefused<Entry>("put x", "this is not JSON");
        AssertRefused<Entry>("""{"Key":"x","Ver""", "the JSON is damaged or cut off after 10 bytes");
        AssertRefused<int[]>("[1][2]", "only the first 3 bytes belong to it");
        AssertRefused<string>("\"\\uD800\"", "a string is not valid Unicode");
        AssertRefused<string>("\"\uD800\"", "the input is not valid Unicode");
    }

    [Test]
    public void A_refusal_shows_the_input() => Assert.That(
        () => LabCodec.Decode<Command>(LabCodec.Encode(new Entry("x", 3))),
        Throws.TypeOf<MessageException>().With.Message.EqualTo(
            """LabCodec can't decode {"Key":"x","Version":3} as a Command: it found a record without a kind in place of a Command; """
            + "derive the encoded record from Command, or decode it as its own type."));

    [TestCase("", "a snapshot is empty at the first start")]
    [TestCase("""{"Key":"x"}""", "a new folder if you have changed Entry")]
    [TestCase("""{"Key":"x","Version":1,"Id":2}""", "a new folder if you have changed Entry")]
    [TestCase("put x", "pass exactly what was encoded")]
    public void The_advice_fits_the_input(string json, string advice) =>
        Assert.That(() => LabCodec.Decode<Entry>(json), Throws.TypeOf<MessageException>().With.Message.Contains(advice));

    [Test]
    public void A_value_that_a_message_cannot_contain_is_refused()
    {
        var endless = new Tree(0, []);
        endless.Children.Add(endless);

        AssertNotEncoded(DateTime.MinValue, "The value is a DateTime");
        AssertNotEncoded("\uD800", "The value contains a string that is not valid Unicode");
        AssertNotEncoded(new HashSet<string>(StringComparer.OrdinalIgnoreCase), "The value holds a HashSet<string> with its own comparer");
        AssertNotEncoded(endless, "nests more than 200 records");

        static void AssertNotEncoded<T>(T value, string reason) =>
            Assert.That(() => LabCodec.Encode(value), Throws.TypeOf<MessageException>().With.Message.Contains(reason));
    }

    [Test]
    public void The_deepest_value_that_can_be_encoded_can_be_decoded()
    {
        var deep = Enumerable.Range(1, 199).Aggregate(new Tree(0, []), (inner, level) => new Tree(level, [inner]));

        Assert.That(LabCodec.Encode(LabCodec.Decode<Tree>(LabCodec.Encode(deep))), Is.EqualTo(LabCodec.Encode(deep)));
    }

    [Test]
    public void A_record_can_use_the_codec_while_it_is_encoded_or_decoded() =>
        AssertFormat((new Wrapper { Text = "[1,2]" }, "after"), """[{"Text":"[1,2]"},"after"]""");

    private static void AssertFormat<T>(T value, string json)
    {
        Assert.That(LabCodec.EncodeToString(value), Is.EqualTo(json));
        Assert.That(LabCodec.Encode(value), Is.EqualTo(Encoding.UTF8.GetBytes(json)));
        Assert.That(MessageCodec.EncodePart(LabCodec.Decode<T>(json)), Is.EqualTo(MessageCodec.EncodePart(value)));
    }

    private static void AssertRefused<T>(string json, string reason) =>
        Assert.That(() => LabCodec.Decode<T>(json), Throws.TypeOf<MessageException>().With.Message.Contains($": {reason};"));

    private sealed record Entry(string Key, int Version);

    private sealed record WithAttributes([property: JsonIgnore] int Ignored, [property: JsonPropertyName("other")] int Renamed);

    private sealed record Wrapper
    {
        public string Text
        {
            get => LabCodec.EncodeToString(LabCodec.Decode<int[]>(field));
            init => field = LabCodec.EncodeToString(LabCodec.Decode<int[]>(value));
        } = "[]";
    }

    private abstract record Result<T>
    {
        public sealed record Ok(T Value) : Result<T>;
    }
}
