using Labs.Repository.Tests;

namespace Labs.Wire.Tests;

/// <summary>Checks that a state with kinds, tuples and sets, as release 1.11.0 has saved it, opens whole.</summary>
internal sealed class StoredStateTests
{
    [Test]
    public void A_saved_state_with_kinds_tuples_and_sets_opens()
    {
        byte[] saved = File.ReadAllBytes(Path.Combine(WorkingTree.Root, "grader", "tests", "releases", "1.11.0", "saved-state.bin"));

        var state = MessageCodec.Decode<State>(saved);

        using var scope = Assert.EnterMultipleScope();
        Assert.That(state.Log, Is.EqualTo(new Op[] { new Op.Put("k", "v"), new Op.Get("k") }));
        Assert.That(state.Ballot, Is.EqualTo((3, 1)));
        Assert.That(state.Voters.ToList(), Is.EqualTo([2, 0]));
        Assert.That(state.Keys.ToList(), Is.EqualTo(["a", "b"]));
        Assert.That(state.Waiting.ToList(), Is.EqualTo([7L, 8L]));
        Assert.That(state.Done[(5, 6)], Is.EqualTo(new Op.Get("x")));
        Assert.That(MessageCodec.Encode(state), Is.EqualTo(saved));
    }

    internal sealed record State(
        List<Op> Log,
        (int Round, int Id) Ballot,
        HashSet<int> Voters,
        SortedSet<string> Keys,
        Queue<long> Waiting,
        Dictionary<(int, int), Op> Done);

    internal abstract record Op
    {
        internal sealed record Put(string Key, string Value) : Op;

        internal sealed record Get(string Key) : Op;
    }
}
