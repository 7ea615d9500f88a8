using System.Collections.Immutable;
using System.Collections.ObjectModel;
using Labs.Framework;

namespace Labs.Wire.Tests;

/// <summary>Checks that the copy of a collection behaves like its original, or that the collection is refused.</summary>
internal sealed class CollectionTests
{
    private static readonly Comparer<int> Descending = Comparer<int>.Create((one, other) => other.CompareTo(one));

    [Test]
    public void Each_sequence_has_the_bytes_the_size_and_the_text_of_a_list()
    {
        Check<IEnumerable<int>>(new Stack<int>([3, 1]));
        Check<ICollection<int>>(new Dictionary<int, int> { [3] = 0, [1] = 0 }.Keys);
        Check<IReadOnlyCollection<int>>(new HashSet<int> { 3, 1 });
        Check<IList<int>>(ImmutableArray.Create(3, 1));
        Check<IImmutableList<int>>([3, 1]);
        Check<ImmutableList<int>>([3, 1]);
        Check(new Queue<int>([3, 1]));
        Check<ISet<int>>(new HashSet<int> { 3, 1 });
        Check<IReadOnlySet<int>>(new ReadOnlySet<int>(new SortedSet<int> { 3, 1 }));
        Check(new SortedSet<int> { 3, 1, 9 }.GetViewBetween(0, 5));
        Check<ImmutableSortedSet<int>>([3, 1]);

        static void Check<T>(T items)
            where T : IEnumerable<int>
        {
            List<int> list = [.. items];
            Assert.That(Copy(items).ToList(), Is.EqualTo(list));
            Assert.That(MessageCodec.EncodePart(items), Is.EqualTo(MessageCodec.EncodePart(list)));
            Assert.That(Content.SizeOf(new Has<T>(items)), Is.EqualTo(4 + 16));
            Assert.That(Content.Describe(new Has<T>(items)), Does.EndWith($"[{list[0]}, {list[1]}] }}"));
        }
    }

    [Test]
    public void An_interface_of_a_list_can_hold_any_collection_of_one_kind()
    {
        Command.Get[] gets = [new("b"), new("a")];

        Check<IEnumerable<Command>>(gets, gets.ToList(), gets.ToHashSet(), gets.Select(get => get), gets.ToImmutableArray());
        Check<IReadOnlyCollection<Command>>(gets, gets.ToList(), gets.ToHashSet(), new Queue<Command.Get>(gets));
        Check<IReadOnlyList<Command>>(gets, gets.ToList(), gets.AsReadOnly(), gets.ToImmutableArray(), gets.ToImmutableList());
        Check<ICollection<Command>>(gets, new Collection<Command>(gets));
        Check<IList<Command>>(gets, new Collection<Command>(gets));
        Check<Command[]>(gets, [.. gets]);
        Assert.That(Copy<IReadOnlyList<Command>>(Array.Empty<Command.Get>()), Is.Empty);

        void Check<T>(params T[] collections)
            where T : IEnumerable<Command>
        {
            foreach (var items in collections)
            {
                Assert.That(Copy(items).ToList(), Is.EqualTo(gets));
                Assert.That(LabCodec.Decode<T>(LabCodec.Encode(items)).ToList(), Is.EqualTo(gets));
                Assert.That(Content.Describe(new Has<T>(items)), Does.Contain("[Command.Get { Key = \"b\" }, Command.Get"));
            }
        }
    }

    [Test]
    public void A_set_keeps_its_order_after_a_removal()
    {
        HashSet<string> set = ["a", "b", "c"];
        set.Remove("a");
        set.Add("d");

        Assert.That(string.Concat(Copy(set)), Is.EqualTo("dbc"));
    }

    [Test]
    public void Any_simple_value_is_found_again_as_a_key()
    {
        Check((7L, 1));
        Check(Tuple.Create("a", new Point(1, null)));
        Check(new Has<(Guid, TimeSpan?)>(default));
        Check(KeyValuePair.Create('a', true));
        Check(double.NaN);

        static void Check<T>(T key)
            where T : notnull => Assert.That(Copy(new Dictionary<T, int> { [key] = 5 })[key], Is.EqualTo(5));
    }

    [Test]
    public void A_comparer_is_refused_wherever_it_is()
    {
        const string Reason = "with its own comparer";
        var caseless = new HashSet<string>(StringComparer.OrdinalIgnoreCase);

        AssertRefused(new SortedSet<int>(Descending), "Has<SortedSet<int>>.Value holds a SortedSet<int> with its own comparer");
        AssertRefused(ImmutableSortedSet.Create<int>(Descending), Reason);
        AssertRefused(ImmutableSortedDictionary.Create<int, int>(Descending), Reason);
        AssertRefused(ImmutableSortedDictionary.Create<int, string>(null, StringComparer.OrdinalIgnoreCase), Reason);
        AssertRefused(new Dictionary<Has<int>, int>(ReferenceEqualityComparer.Instance), Reason);
        AssertRefused((1, new[] { caseless }), Reason);
        AssertRefused<IEnumerable<string>>(caseless, Reason);
        AssertRefused<IReadOnlyList<int>>(ImmutableSortedSet.Create(Descending, 1, 2), Reason);
        AssertRefused<IReadOnlySet<string>>(new ReadOnlySet<string>(caseless), Reason);
        AssertRefused<IDictionary<string, int>>(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase).AsReadOnly(), Reason);
    }

    [Test]
    public void The_ordinal_comparer_counts_as_none()
    {
        Assert.That(string.Concat(Copy(new SortedSet<string>(["a", "B"], StringComparer.Ordinal))), Is.EqualTo("Ba"));
        Assert.That(string.Concat(Copy(new HashSet<string>(["a", "B"], StringComparer.Ordinal))), Is.EqualTo("aB"));
        Assert.That(Copy(new SortedDictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1, ["B"] = 2 }).Values, Is.EqualTo([2, 1]));
        Assert.That(Copy(new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1, ["B"] = 2 }).Values, Is.EqualTo([1, 2]));
    }

    [Test]
    public void A_dictionary_with_a_comparer_is_refused_in_a_message_in_saved_state_and_by_the_codec()
    {
        var caseless = StringComparer.OrdinalIgnoreCase;

        Check<SortedDictionary<int, int>>([], new(Descending));
        Check<SortedDictionary<string, int>>(new(StringComparer.Ordinal), new(caseless));
        Check<Dictionary<string, int>>([], new(caseless));
        Check<Dictionary<DayOfWeek, int>>([], new(EqualityComparer<DayOfWeek>.Create((_, _) => true, _ => 0)));
        Check<IReadOnlyDictionary<string, int>>(new Dictionary<string, int>(), new Dictionary<string, int>(caseless).AsReadOnly());
        Check<IReadOnlyDictionary<string, int>>(new OrderedDictionary<string, int>(), new OrderedDictionary<string, int>(caseless));
        Check<IReadOnlyDictionary<int, int>>(new SortedList<int, int>(), new SortedList<int, int>(Descending));
        Check<IReadOnlyDictionary<int, int>>(new SortedDictionary<int, int>(), ImmutableSortedDictionary.Create<int, int>(Descending));

        // The accepted dictionary comes first, because the codec remembers what it has accepted.
        static void Check<T>(T accepted, T refused)
        {
            Func<T, object>[] encoders =
            [
                value => MessageCodec.Encode(new Has<T>(value)),
                value => SavedState.Of(new Has<T[]>([value])),
                value => LabCodec.Encode(value),
                value => LabCodec.EncodeToString((1, value)),
            ];
            foreach (var encode in encoders.Concat(encoders))
            {
                Assert.That(() => encode(accepted), Throws.Nothing);
                Assert.That(() => encode(refused), Throws.TypeOf<MessageException>().With.Message.Contains("with its own comparer"));
            }
        }
    }

    // Release 1.20.0 wrote such data for a dictionary whose comparer told equal keys apart.
    [Test]
    public void A_stored_dictionary_with_a_repeated_key_still_opens()
    {
        byte[] stored = [0x91, 0x82, 1, 1, 1, 2];

        Assert.That(MessageCodec.Decode<Has<SortedDictionary<int, int>>>(stored).Value.Values, Is.EqualTo([2]));
        Assert.That(LabCodec.Decode<Dictionary<string, int>>("""{"a":1,"a":2}""").Values, Is.EqualTo([2]));
    }

    [Test]
    public void An_interface_cannot_hide_a_class_that_behaves_differently()
    {
        AssertRefused<ISet<int>>(new SortedSet<int>(), "declare it as a SortedSet.");
        AssertRefused<ICollection<int>>(new HashSet<int>(), "declare it as a HashSet.");
        AssertRefused<IDictionary<int, int>>(new SortedList<int, int>(), "declare it as a SortedDictionary.");
        AssertRefused<IReadOnlySet<string>>(ImmutableHashSet.Create("a"), "use a HashSet instead.");
    }

    [Test]
    public void A_query_runs_for_each_send_but_not_for_a_description()
    {
        var waiting = new Queue<int>([1, 2, 3, 4]);
        var message = new Has<IEnumerable<int>>(Enumerable.Range(0, 2).Select(_ => waiting.Dequeue()));

        MessageCodec.Encode(message);

        Assert.That(Content.Describe(message), Does.Contain("[1, 2]"));
        Assert.That(Copy(message.Value), Is.EqualTo([3, 4]));
    }

    private static T Copy<T>(T value) => MessageCodec.Decode<Has<T>>(MessageCodec.Encode(new Has<T>(value))).Value;

    private static void AssertRefused<T>(T value, string reason) =>
        Assert.That(() => MessageCodec.Encode(new Has<T>(value)), Throws.TypeOf<MessageException>().With.Message.Contains(reason));

    private sealed record Has<T>(T Value);
}
