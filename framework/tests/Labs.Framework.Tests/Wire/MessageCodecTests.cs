using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Labs.Framework;

namespace Labs.Wire.Tests;

internal sealed class MessageCodecTests
{
    [Test]
    public void Random_messages_arrive_unchanged([Range(1, 20)] int seed)
    {
        var source = new EverythingSource(seed);
        for (int i = 0; i < 100; i++)
        {
            var sent = source.Next();
            var arrived = Copy(sent);

            Assert.That(MessageCodec.Encode(arrived), Is.EqualTo(MessageCodec.Encode(sent)));
        }
    }

    [Test]
    public void A_decoded_message_shares_no_data_with_the_original()
    {
        var sent = new Has<List<byte[]>>([[1, 2, 3]]);
        var arrived = Copy(sent);
        sent.Value[0][0] = 9;
        sent.Value.Add([]);

        Assert.That(arrived.Value, Is.EqualTo(new List<byte[]> { new byte[] { 1, 2, 3 } }));
    }

    [Test]
    public void A_computed_property_is_not_sent()
    {
        var bytes = MessageCodec.Encode(new Computed(3));

        Assert.That(MessageCodec.Decode<Computed>(bytes), Is.EqualTo(new Computed(3)));
    }

    [Test]
    public void Records_of_every_form_arrive_unchanged()
    {
        AssertArrives(new Inherits(1, "a") { Overridden = 2, Plain = 3 });
        AssertArrives(new Defaults());
        AssertArrives(new Defaults(7, "b"));
        AssertArrives(new EmptyConstructorToo(5));
        AssertArrives(new CamelCase(5));
        AssertArrives(new Mutable { Term = 4, Name = "c" });
        AssertArrives(new Has<MutablePair>(new(1, "d")));
        AssertArrives(new Wide(1, 2, 3, 4, 5, 6, 7));
        AssertArrives(new Empty());
    }

    [Test]
    public void Null_can_be_sent_even_in_a_member_that_is_not_nullable()
    {
        Assert.That(Copy(new Has<string>(null!)).Value, Is.Null);
        Assert.That(Copy(new Has<byte[]>(null!)).Value, Is.Null);
        Assert.That(Copy(new Has<List<string>>([null!])).Value, Is.EqualTo(new string?[] { null }));
        Assert.That(Copy(new Has<Has<int>>(null!)).Value, Is.Null);
        Assert.That(Copy(new Has<Dictionary<int, string>>(new() { [1] = null! })).Value[1], Is.Null);
    }

    [Test]
    public void Special_floating_point_numbers_arrive_unchanged()
    {
        double[] special = [double.NaN, double.PositiveInfinity, double.NegativeInfinity, -0.0, double.Epsilon, double.MaxValue, 0.1 + 0.2];

        Assert.That(
            Copy(new Has<double[]>(special)).Value.Select(BitConverter.DoubleToInt64Bits),
            Is.EqualTo(special.Select(BitConverter.DoubleToInt64Bits)));
        Assert.That(Copy(new Has<Dictionary<int, float>>(new() { [1] = float.NaN })).Value[1], Is.NaN);
        Assert.That(Copy(new Has<double?>(double.NaN)).Value, Is.NaN);
        Assert.That(Copy(new Has<List<List<double>>>([[double.NegativeInfinity]])).Value[0][0], Is.EqualTo(double.NegativeInfinity));
    }

    [Test]
    public void Half_of_a_surrogate_pair_can_be_sent_as_a_char_but_not_in_a_string()
    {
        Assert.That(Copy(new Has<char>('\uD800')).Value, Is.EqualTo('\uD800'));
        Assert.That(
            () => MessageCodec.Encode(new Has<Dictionary<string, int>>(new() { ["\uDC00"] = 1 })),
            Throws.TypeOf<MessageException>().With.Message.StartsWith("Has<Dictionary<string, int>>.Value contains a string that is not valid Unicode"));
    }

    [Test]
    public void Default_and_empty_immutable_arrays_stay_distinct()
    {
        Assert.That(Copy(new Has<ImmutableArray<int>>(default)).Value.IsDefault, Is.True);
        Assert.That(Copy(new Has<ImmutableArray<int>>([])).Value, Is.Empty);
        Assert.That(Copy(new Has<ImmutableArray<string>>(["a", "b"])).Value, Is.EqualTo(new[] { "a", "b" }));
    }

    [Test]
    public void Dictionary_keys_need_not_be_valid_names()
    {
        var days = new Dictionary<DayOfWeek, int> { [DayOfWeek.Friday] = 1, [(DayOfWeek)(-5)] = 2 };
        var flags = new Dictionary<AttributeTargets, int> { [AttributeTargets.Class | AttributeTargets.Enum] = 1 };
        var texts = new Dictionary<string, int> { ["$type"] = 1, ["$id"] = 2, [""] = 3, ["a\"b"] = 4 };

        Assert.That(Copy(new Has<Dictionary<DayOfWeek, int>>(days)).Value, Is.EqualTo(days));
        Assert.That(Copy(new Has<Dictionary<AttributeTargets, int>>(flags)).Value, Is.EqualTo(flags));
        Assert.That(Copy(new Has<Dictionary<string, int>>(texts)).Value, Is.EqualTo(texts));
    }

    [Test]
    public void A_deep_tree_can_be_sent_but_not_one_that_contains_itself()
    {
        var tree = new Tree(0, []);
        for (int i = 1; i < 200; i++)
            tree = new Tree(i, [tree]);
        Assert.That(MessageCodec.Encode(Copy(tree)), Is.EqualTo(MessageCodec.Encode(tree)));

        tree.Children.Add(tree);
        Assert.That(() => MessageCodec.Encode(tree), Throws.TypeOf<MessageException>());
    }

    [Test]
    public void Deeply_nested_lists_can_be_sent()
    {
        var level = new Levels([[[[[[]]]]]]);
        for (int i = 0; i < 180; i++)
            level = new Levels([[[[[[level]]]]]]);

        Assert.That(MessageCodec.Encode(Copy(level)), Is.EqualTo(MessageCodec.Encode(level)));
    }

    [Test]
    public void An_endless_record_causes_an_error_instead_of_a_crash() => Assert.That(
        () => MessageCodec.Encode(new Grows()),
        Throws.TypeOf<MessageException>().With.Message.StartsWith("Grows.Next nests more than 200 records"));

    [Test]
    public void A_getter_may_encode_another_message()
    {
        var bytes = MessageCodec.Encode(new Encodes(1, "a"));

        Assert.That(MessageCodec.Decode<Encodes>(bytes), Is.EqualTo(new Encodes(1, "a")));
    }

    [Test]
    public void A_message_that_is_too_large_for_the_kept_buffer_arrives_unchanged()
    {
        var sent = new Has<List<byte[]>>([.. Enumerable.Range(0, 3).Select(i => Enumerable.Repeat((byte)i, 1_000_000).ToArray())]);

        Assert.That(MessageCodec.Encode(Copy(sent)), Is.EqualTo(MessageCodec.Encode(sent)));
        Assert.That(Copy(new Has<int>(1)).Value, Is.EqualTo(1));
    }

    [Test]
    public void Dictionaries_keep_the_order_of_their_entries()
    {
        var words = new Dictionary<string, int> { ["z"] = 1, ["a"] = 2, ["m"] = 3 };
        var sorted = new SortedDictionary<int, string> { [3] = "c", [1] = "a" };

        Assert.That(Copy(new Has<IReadOnlyDictionary<string, int>>(words)).Value.Keys, Is.EqualTo(words.Keys));
        Assert.That(Copy(new Has<SortedDictionary<int, string>>(sorted)).Value, Is.EqualTo(sorted));
    }

    [Test]
    public void Invalid_bytes_are_refused_with_a_reason()
    {
        byte[] three = MessageCodec.Encode(new Computed(3));

        Assert.That(three, Is.EqualTo(new byte[] { 0x91, 3 }));
        AssertRefused<Computed>([], "These 0 bytes are not a Computed: they end too early");
        AssertRefused<Computed>([0xC0], "These 1 bytes are not a Computed: they are nil");
        AssertRefused<Computed>(three[..^1], "they end too early");
        AssertRefused<Computed>([.. three, 1, 2], "only the first 2 bytes belong to it");
        AssertRefused<Computed>([0x92, 1, 2], "a Computed has 1 members, but there are 2");
        AssertRefused<Computed>([0x91, 0xA1, (byte)'a'], "Unexpected msgpack code 161 (fixstr) encountered.");
        AssertRefused<Computed>([0x91, 0xCF, 1, 2, 3, 4, 5, 6, 7, 8], "a number is too large for its member");
        AssertRefused<Has<Guid>>([0x91, 0xC4, 1, 0], "a Guid has 16 bytes, not 1");
        AssertRefused<Has<decimal>>([0x91, 0xA1, (byte)'a'], "'a' is not a decimal");
        AssertRefused<Has<Dictionary<string, int>>>([0x91, 0x81, 0xC0, 1], "an entry has no key");
        AssertRefused<Has<HashSet<int>>>([0x91, 0x92, 1, 1], "a set has two equal items");
        AssertRefused<Has<IDictionary<int, int>>>([0x91, 0x82, 1, 1, 1, 2], "a dictionary has two equal keys");
        AssertRefused<Has<(int, int)>>([0x91, 0x91, 1], "a tuple (int, int) has 2 items, but there are 1");
        AssertRefused<Command>([0x92, 0xA4, .. "Tree"u8, 0x90], "Command has no kind named \"Tree\"");
        AssertRefused<Command>([0x92, 0xAB, .. "Command.Get"u8, 0xC0], "the kind Command.Get has no record");
        AssertRefused<Command>([0x92, 0xC0, 0x90], "a Command must consist of the name of a kind and its record");

        static void AssertRefused<T>(byte[] bytes, string reason)
            where T : class =>
            Assert.That(() => MessageCodec.Decode<T>(bytes), Throws.TypeOf<MessageException>().With.Message.EndsWith(reason));
    }

    [Test]
    public void A_forbidden_type_is_an_error_for_both_sender_and_receiver()
    {
        const string Expected = "Has<DateTime>.Value is a DateTime, which can't be serialized; send a TimeSpan or a long instead.";

        Assert.That(
            () => MessageCodec.Encode(new Has<DateTime>(default)),
            Throws.TypeOf<MessageException>().With.Message.EqualTo(Expected));
        Assert.That(
            () => MessageCodec.Decode<Has<DateTime>>(default),
            Throws.TypeOf<MessageException>().With.Message.EqualTo(Expected));
    }

    [Test]
    public void Attributes_of_System_Text_Json_are_ignored()
    {
        AssertArrives(new Ignores(1));
        AssertArrives(new Polymorphic(1));
    }

    [Test]
    public void A_message_cannot_be_null() => Assert.That(() => MessageCodec.Encode<Tree>(null!), Throws.ArgumentNullException);

    [Test]
    public void An_exception_of_a_records_constructor_is_passed_on() =>
        Assert.That(
            () => MessageCodec.Decode<Picky>(MessageCodec.Encode(new Has<int>(-1))),
            Throws.TypeOf<ArgumentOutOfRangeException>());

    private static T Copy<T>(T value)
        where T : class => MessageCodec.Decode<T>(MessageCodec.Encode(value));

    private static void AssertArrives<T>(T value)
        where T : class => Assert.That(Copy(value), Is.EqualTo(value));

    private sealed record Has<T>(T Value);

    private abstract record Above(int Term)
    {
        public virtual int Overridden { get; init; }

        public int Plain { get; set; }
    }

    private sealed record Inherits(int Term, string Name) : Above(Term)
    {
        public override int Overridden { get; init; }
    }

    private sealed record Defaults(int Term = 5, string? Name = "x");

    private sealed record EmptyConstructorToo(int Term)
    {
        public EmptyConstructorToo()
            : this(0)
        {
        }
    }

    private sealed record CamelCase
    {
        public CamelCase(int term) => Term = term;

        public int Term { get; }
    }

    private sealed record Mutable
    {
        public int Term { get; set; }

        public required string Name { get; set; }
    }

    private record struct MutablePair(int First, string Second);

    private sealed record Wide(int A, int B, int C, int D, int E, int F, int G);

    private sealed record Empty;

    private sealed record Levels(List<List<List<List<List<List<Levels>>>>>> Inner);

    private sealed record Grows
    {
        public Grows? Next
        {
            get => this;
            init => _ = value;
        }
    }

    private sealed record Encodes(int Term, string Name)
    {
        public int Term
        {
            get
            {
                MessageCodec.Encode(new Has<string>("something long enough to overwrite the outer message"));
                return field;
            }
            init;
        }
            = Term;
    }

    private sealed record Computed(int Term)
    {
        public int Explodes => Term < 0 ? 0 : throw new InvalidOperationException("A computed property was read.");
    }

    private sealed record Picky
    {
        public Picky(int term)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(term);
            Term = term;
        }

        public int Term { get; }
    }

    private sealed record Ignores([property: JsonIgnore] int Term);

    [JsonPolymorphic]
    [JsonDerivedType(typeof(Polymorphic), "p")]
    private sealed record Polymorphic(int Term);
}
