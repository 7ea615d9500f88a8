using Labs.Framework;

namespace Labs.Wire.Tests;

/// <summary>Checks the copies, the sizes and the descriptions of abstract records and tuples.</summary>
internal sealed class KindAndTupleTests
{
    private static readonly Command.Put Put = new("k", 1);

    [Test]
    public void Kinds_and_tuples_arrive_equal()
    {
        Check<Command>(Put);
        Check<Command.OfKey>(new Command.Get("k"));
        Check<Command?>(null);
        Check<Result<(int, Command)>>(new Ok<(int, Command)>((1, Put)));
        Check((1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, "fifteen"));
        Check(Tuple.Create(1, 2, 3, 4, 5, 6, 7, "eight"));

        static void Check<T>(T value) =>
            Assert.That(MessageCodec.Decode<Has<T>>(MessageCodec.Encode(new Has<T>(value))), Is.EqualTo(new Has<T>(value)));
    }

    [Test]
    public void A_kind_and_a_tuple_have_the_size_of_a_record()
    {
        Assert.That(Content.SizeOf<Command>(Put), Is.EqualTo(Content.SizeOf(Put)));
        Assert.That(Content.SizeOf(new Has<(string, int)>(("k", 1))), Is.EqualTo(Content.SizeOf(Put)));
        Assert.That(Content.SizeOf<Command>(new Command.Nothing()), Is.EqualTo(1));
    }

    [Test]
    public void A_state_that_was_saved_as_its_kind_loads_as_the_abstract_record()
    {
        SavedState[] disks = [SavedState.Of(Put), SavedState.Of<Command.OfKey>(Put), SavedState.Of<Command>(Put)];

        Assert.That(disks.Select(SavedState.Load<Command>), Is.All.EqualTo(Put));
        Assert.That(() => SavedState.Load<Command.OfKey>(SavedState.Of(new Command.Nothing())), Throws.TypeOf<MessageException>());
    }

    [Test]
    public void A_kind_that_contains_itself_is_an_error()
    {
        var batch = new Command.Batch([]);
        batch.All.Add(batch);

        Assert.That(() => MessageCodec.Encode<Command>(batch), Throws.TypeOf<MessageException>().With.Message.StartsWith("Batch.All nests"));
    }

    [Test]
    public void A_description_names_each_kind() => Assert.That(
        Content.Describe<Result<Command>>(new Ok<Command>(Put)),
        Is.EqualTo("""Result.Ok { Value = Command.Put { Key = "k", Value = 1 } }"""));

    [Test]
    public void A_description_has_the_names_of_a_tuples_items()
    {
        var named = new Named(new() { [(7, 1)] = (new((1, 2)), (3, 4)) }, (1, 2, 3, 4, 5, 6, 7, (8, 9)));

        Assert.That(Content.Describe(named), Is.EqualTo(
            "Named { Table = { (Client = 7, 1): (Inner = Has { Value = (1, 2) }, Ballot = (Round = 3, Server = 4)) }, " +
            "Long = (First = 1, 2, 3, 4, 5, 6, 7, Last = (X = 8, Y = 9)) }"));
    }

    private abstract record Result<T>;

    private sealed record Ok<T>(T Value) : Result<T>;

    private sealed record Has<T>(T Value);

    private sealed record Named(
        Dictionary<(long Client, int), (Has<(int A, int B)> Inner, (int Round, int Server)? Ballot)> Table,
        (int First, int, int, int, int, int, int, (int X, int Y) Last) Long);
}
