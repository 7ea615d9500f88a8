using System.Collections.Immutable;
using System.Text;

namespace Labs.Checking.Tests;

/// <summary>Tests when a model takes two results, or two states, for equal.</summary>
[TestFixture, Parallelizable(ParallelScope.All)]
public sealed class EqualityTests
{
    private static readonly string?[] Texts = [null, "null", "", "a", "a\", \"a", "]"];

    private interface IEntry
    {
        int Version { get; }
    }

    private interface ICursor
    {
        int Next();
    }

    private interface IFamily
    {
        IFamily Nest(Random random);

        void Check(Random random);
    }

    [Test]
    public void Values_of_nested_types_are_equal_exactly_if_their_content_is()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            IFamily family = new Family<string?>(Texts.Length, (number, _) => Texts[number]);
            for (int depth = 0; depth < 3; depth++)
            {
                family = family.Nest(random);
                family.Check(random);
            }
        }
    }

    [Test]
    public void A_sorted_collection_keeps_its_order()
    {
        var descending = new SortedSet<int>([9, 10], Comparer<int>.Create((one, other) => other - one));

        Assert.That(AreEqual([9, 10], descending), Is.False);
        Assert.That(AreEqual<ISet<int>>(new SortedSet<int> { 9, 10 }, descending), Is.True);
    }

    [Test]
    public void An_interface_is_compared_by_its_properties()
    {
        Assert.That(AreEqual<IEntry>(new Entry(1, "a"), new Entry(1, "b")), Is.True);
        Assert.That(AreEqual<IEntry>(new Entry(1, "a"), new Entry(2, "a")), Is.False);
    }

    [Test]
    public void Parts_that_are_no_items_count()
    {
        Assert.That(AreEqual(new int[2, 3], new int[3, 2]), Is.False);
        Assert.That(AreEqual(Texts.ToLookup(_ => 1), Texts.ToLookup(_ => 2)), Is.False);
        Assert.That(AreEqual(new TimeOnly(1, 1, 1), new TimeOnly(1, 1, 2)), Is.False);
    }

    [Test]
    public void Results_keep_the_text_that_stored_histories_have()
    {
        var result =
            (new Entry(1, "a"), new SortedSet<int> { 9, 10 }, new Dictionary<char, bool> { ['k'] = true }, 1.50m, 5, 6, 7, (int?)8);

        Assert.That(TextOf(result), Is.EqualTo("""(Entry(1, "a"), {10, 9}, {"k": true}, 1.5, 5, 6, 7, 8)"""));
    }

    [Test]
    public void An_exception_is_compared_by_its_class_its_message_and_its_own_fields()
    {
        var thrown = Assert.Catch(() => throw new StaleException("old", 1))!;

        Assert.That(AreEqual(new StaleException("old", 1), thrown), Is.True);
        Assert.That(AreEqual(new StaleException("old", 2), thrown), Is.False);
        Assert.That(AreEqual(new StaleException("new", 1), thrown), Is.False);
        Assert.That(AreEqual<Exception>(new TimeoutException("no"), new FormatException("no")), Is.False);
    }

    [Test]
    public void A_type_that_does_not_say_what_counts_is_compared_by_its_actual_fields()
    {
        Assert.That(TextOf<(ICursor, Version, Func<int>?)>((new Cursor(3), new(1, 2), null)), Is.EqualTo("(Cursor(3), 1.2, null)"));
        Assert.That(AreEqual<StringBuilder>(new("a"), new("a")), Is.True);
        Assert.That(AreEqual<StringBuilder>(new("a"), new("b")), Is.False);
        Assert.That(() => TextOf<Func<int>>(() => 1), Throws.InvalidOperationException.With.Message.Contains("the type Func;"));
    }

    [Test]
    public void A_collection_with_a_delegate_in_a_field_is_compared_by_its_items()
    {
        Func<int> hook = () => 1;

        Assert.That(AreOneState<Page<object>>(new(hook) { 1 }, new(hook) { 1 }), Is.True);
        Assert.That(AreOneState<Page<object>>(new(hook) { 1 }, new(hook) { 2 }), Is.False);
    }

    [Test]
    public void An_author_can_state_the_equality_of_a_type()
    {
        var model = new Model<int>("model", 0);
        model.CompareBy((StringBuilder text) => text.ToString());
        model.CompareBy((string text) => text.ToUpperInvariant());

        Assert.That(AreEqual<StringBuilder[]>([new("a", 100)], [new("A")], model), Is.True);
        Assert.That(AreEqual<StringBuilder[]>([new("a")], [new("b")], model), Is.False);
    }

    private static string? TextOf<T>(T result) =>
        new Model<int>("model", 0).DefineRead<int, T>("read", (_, _) => result).Returned(0, 0, result, 1, 2).Value;

    private static bool AreEqual<T>(T right, T got, Model<int>? model = null)
    {
        model ??= new Model<int>("model", 0);
        return IsLegal(model, model.DefineRead<int, T>("read", (_, _) => right).Returned(0, 0, got, 1, 2));
    }

    // The search keeps only the first of two equal states.
    private static bool AreOneState<T>(T first, T second)
    {
        T[] initial = [first];
        var model = new Model<T[]>("model", initial);
        var write = model.Define<int, int>("write", (_, _) => [(0, [second])]);
        var isInitial = model.DefineRead<int, bool>("is-initial", (state, _) => state == initial);
        return IsLegal(model, write.Returned(0, 0, 0, 1, 2), isInitial.Returned(0, 0, true, 3, 4));
    }

    private static bool IsLegal(ServiceModel model, params Operation[] operations) =>
        new LinearizabilityChecker(model).Check(new History(operations)).Verdict == CheckVerdict.Ok;

    private sealed record Entry(int Version, string Cache) : IEntry;

    private sealed record Cursor(int Place) : ICursor
    {
        public int Next() => Place + 1;
    }

    private sealed class StaleException(string message, int version) : Exception(message)
    {
        public int Version => version;
    }

    private abstract record Reply<T>;

    private sealed record Found<T>(T Value) : Reply<T>;

    private sealed record Stale<T>(T Value) : Reply<T>;

    private sealed class Page<T>(T last) : List<T>
    {
        public T Last => last;
    }

    /// <summary>Numbered values of one declared type. The number fixes the content, and the classes are drawn.</summary>
    private sealed class Family<T>(int count, Func<int, Random, T> make) : IFamily
    {
        public IFamily Nest(Random random) => random.Next(8) switch
        {
            0 => Pairs((one, other, _) => (one, other)),
            1 => Pairs((one, other, _) => new Page<T>(one) { other }),
            2 => Pairs((one, other, classes) => AnyList([one, other], classes)),
            3 => Pairs((one, other, classes) => AnyDictionary([new(0, one), new(1, other)], classes)),
            4 => Pairs((one, other, classes) => new ReadOnlyMemory<T>([one, other, make(classes.Next(count), classes)], 0, 2)),
            5 => Twice<Reply<T>>(one => new Found<T>(one), one => new Stale<T>(one)),
            6 => Twice<OrderedDictionary<int, T>>(one => new() { [0] = one, [1] = one }, one => new() { [1] = one, [0] = one }),
            _ => Twice<T[][]>(one => [[one], []], one => [[], [one]]),
        };

        public void Check(Random random)
        {
            int number = random.Next(count);
            foreach (int other in new[] { number, number, (number + 1) % count, (number + (count / 2)) % count, random.Next(count) })
            {
                var first = make(number, random);
                var second = make(other, random);
                string values = $"{TextOf(first)} and {TextOf(second)}";
                Assert.That(AreEqual(first, second), Is.EqualTo(number == other), $"the results {values}");
                Assert.That(AreOneState(first, second), Is.EqualTo(number == other), $"the states {values}");
            }
        }

        private static IReadOnlyCollection<Tuple<int, T>> AnyList(T[] values, Random classes)
        {
            var items = values.Select((value, i) => Tuple.Create(i, value));
            return classes.Next(4) switch
            {
                0 => items.ToArray(),
                1 => items.ToHashSet(),
                2 => items.ToImmutableSortedSet(Comparer<Tuple<int, T>>.Create((one, other) => one.Item1 - other.Item1)),
                _ => new Queue<Tuple<int, T>>(items),
            };
        }

        private static IReadOnlyDictionary<int, T> AnyDictionary(KeyValuePair<int, T>[] pairs, Random classes)
        {
            classes.Shuffle(pairs);
            return classes.Next(2) == 0 ? new OrderedDictionary<int, T>(pairs) : pairs.ToImmutableSortedDictionary();
        }

        private Family<TOuter> Pairs<TOuter>(Func<T, T, Random, TOuter> join) =>
            new(count * count, (number, classes) => join(make(number / count, classes), make(number % count, classes), classes));

        private Family<TOuter> Twice<TOuter>(params Func<T, TOuter>[] forms) =>
            new(2 * count, (number, classes) => forms[number % 2](make(number / 2, classes)));
    }
}
