using Labs.Framework;
using Labs.Repository.Tests;

namespace Labs.Wire.Tests;

/// <summary>Checks that what earlier releases have saved and encoded opens whole.</summary>
internal sealed class StoredStateTests
{
    [Test]
    public void A_saved_state_with_kinds_tuples_and_sets_opens()
    {
        byte[] saved = Read("1.11.0", "saved-state.bin");

        var state = MessageCodec.Decode<State>(saved);

        AssertIsWhole(state);
        Assert.That(MessageCodec.Encode(state), Is.EqualTo(saved));
    }

    [Test]
    public void The_JSON_of_LabCodec_opens()
    {
        byte[] saved = Read("1.12.0", "lab-codec.json");

        var snapshot = LabCodec.Decode<Snapshot>(saved);

        AssertIsWhole(snapshot.State);
        Assert.That(snapshot.Numbers, Is.EqualTo((long.MinValue, UInt128.MaxValue, -1.50m, 1e20, float.NaN)));
        Assert.That(snapshot.Texts, Is.EqualTo(("é课\"\n\u001f", 'a', '\ud83d', (string?)null)));
        Assert.That(snapshot.Others, Is.EqualTo((DayOfWeek.Friday, (DayOfWeek)9, TimeSpan.FromSeconds(-93784.5), Guid.AllBitsSet)));
        Assert.That(snapshot.Bytes, Is.EqualTo(new byte[] { 1, 2 }));
        Assert.That(snapshot.Owned, Is.EqualTo(new Dictionary<int, bool> { [7] = true }));
        Assert.That(LabCodec.Encode(snapshot), Is.EqualTo(saved));
    }

    private static byte[] Read(string release, string file) =>
        File.ReadAllBytes(Path.Combine(WorkingTree.Root, "grader", "tests", "releases", release, file));

    private static void AssertIsWhole(State state)
    {
        using var scope = Assert.EnterMultipleScope();
        Assert.That(state.Log, Is.EqualTo(new Op[] { new Op.Put("k", "v"), new Op.Get("k") }));
        Assert.That(state.Ballot, Is.EqualTo((3, 1)));
        Assert.That(state.Voters.ToList(), Is.EqualTo([2, 0]));
        Assert.That(state.Keys.ToList(), Is.EqualTo(["a", "b"]));
        Assert.That(state.Waiting.ToList(), Is.EqualTo([7L, 8L]));
        Assert.That(state.Done[(5, 6)], Is.EqualTo(new Op.Get("x")));
    }

    internal sealed record Snapshot(
        State State,
        (long, UInt128, decimal, double, float) Numbers,
        (string, char, char, string?) Texts,
        (DayOfWeek, DayOfWeek, TimeSpan, Guid) Others,
        byte[] Bytes,
        Dictionary<int, bool> Owned);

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
