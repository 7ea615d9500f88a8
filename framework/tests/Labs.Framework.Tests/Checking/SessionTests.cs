using Labs.Checking.Replicas;

namespace Labs.Checking.Tests;

/// <summary>Tests which histories of a replicated store keep the guarantees of its sessions.</summary>
public sealed class SessionTests
{
    [Test]
    public void Histories_that_keep_all_guarantees_pass()
    {
        int tested = 0;
        for (int seed = 0; seed < 1_000; seed++)
        {
            var result = SessionChecker.Check(Generator(seed).Make());

            Assert.That(result.Anomaly?.InOneSentence(), Is.Null, () => $"seed {seed}");
            tested += result.Tested;
        }

        Assert.That(tested, Is.GreaterThan(10_000));
    }

    [Test]
    public void A_get_that_shows_less_than_its_session_has_seen_is_detected()
    {
        var found = new Dictionary<SessionGuarantee, int>();
        int planted = 0;
        for (int seed = 0; planted < 1_000; seed++)
        {
            var generator = Generator(seed);
            var history = generator.Make();
            if (!generator.PlantFault(history)) continue;
            planted++;

            var result = SessionChecker.Check(history);

            Assert.That(result.Anomaly, Is.Not.Null, () => $"seed {seed}");
            found[result.Anomaly.Guarantee] = found.GetValueOrDefault(result.Anomaly.Guarantee) + 1;
        }

        Assert.That(found.Keys, Is.SupersetOf(Enum.GetValues<SessionGuarantee>().Except([SessionGuarantee.HonestStamps])));
    }

    [Test]
    public void A_broken_guarantee_is_named_and_shown_by_its_operations()
    {
        var first = Put(1, "question", "why?", 10, 10);
        var second = Put(1, "k", "later", 11, 30);
        var answer = Put(2, "answer", "because", 12, 50);

        Assert.That(Describe(second, Get(1, "k", null, 0, 40)), Is.EqualTo([
            "a get shows a put that is older than the session's own last put:",
            "  client 1 put \"later\" in \"k\" with stamp 11, 30 to 31",
            "  client 1 found no \"k\", 40 to 41",
        ]));
        Assert.That(
            SessionChecker.Check([second, Get(1, "k", null, 0, 40)]).Anomaly?.InOneSentence(client: number => $"server {number}"),
            Does.EndWith("; server 1 found no \"k\", 40 to 41"));
        Assert.That(
            Broken(first, Get(2, "question", "why?", 10, 20), Get(2, "question", null, 0, 30)),
            Is.EqualTo(SessionGuarantee.MonotonicReads));
        Assert.That(
            Broken(first, second, Get(2, "k", "later", 11, 40), Get(2, "question", null, 0, 50)),
            Is.EqualTo(SessionGuarantee.MonotonicWrites));
        Assert.That(
            Broken(first, Get(2, "question", "why?", 10, 20), answer, Get(3, "answer", "because", 12, 60), Get(3, "question", null, 0, 70)),
            Is.EqualTo(SessionGuarantee.WritesFollowReads));
    }

    [Test]
    public void A_get_that_shows_a_deletion_is_told_apart_from_one_that_finds_nothing()
    {
        var deletion = Put(1, "k", "", 14, 10) with { Value = null };

        Assert.That(
            Describe(deletion, Put(1, "k", "later", 20, 30), Get(1, "k", null, 14, 40))?.Last(),
            Is.EqualTo("  client 1 found \"k\" deleted, with stamp 14, 40 to 41"));
    }

    [Test]
    public void Stamps_that_do_not_order_the_puts_are_reported()
    {
        var put = Put(1, "k", "a", 10, 10);

        Assert.That(Broken(put, Put(2, "k", "b", 10, 20)), Is.EqualTo(SessionGuarantee.HonestStamps));
        Assert.That(Broken(put, Put(1, "k", "b", 9, 20)), Is.EqualTo(SessionGuarantee.HonestStamps));
        Assert.That(Broken(put, Get(2, "k", "a", 11, 20)), Is.EqualTo(SessionGuarantee.HonestStamps));
        Assert.That(Broken(put, Get(2, "k", "b", 10, 20)), Is.EqualTo(SessionGuarantee.HonestStamps));
        Assert.That(Broken(put, Get(2, "k", "a", 10, 5)), Is.EqualTo(SessionGuarantee.HonestStamps));
        Assert.That(Broken(Put(1, "k", "a", 0, 10)), Is.EqualTo(SessionGuarantee.HonestStamps));
    }

    [Test]
    public void A_put_without_a_reply_may_take_effect_late_or_never()
    {
        var lost = Put(1, "k", "lost", 0, 10) with { Return = null };

        Assert.That(Broken(lost, Get(1, "k", null, 0, 20), Get(1, "k", "lost", 7, 30)), Is.Null);
        Assert.That(Broken(lost, Get(2, "k", "lost", 7, 20), Get(2, "k", null, 0, 30)), Is.EqualTo(SessionGuarantee.MonotonicReads));
        Assert.That(Broken(lost, Get(2, "k", "lost", 7, 20), Get(2, "k", "lost", 8, 30)), Is.EqualTo(SessionGuarantee.HonestStamps));
    }

    [Test]
    public void Of_two_operations_that_return_together_the_one_that_was_called_earlier_is_first()
    {
        var put = Put(1, "k", "a", 1, 10);
        var get = Get(1, "k", null, 0, 10);

        Assert.That(InBothOrders(get with { Call = 5, Return = 10 }, Instant(put)), Is.All.Null);
        Assert.That(InBothOrders(put with { Call = 5, Return = 10 }, Instant(get)), Is.All.EqualTo(SessionGuarantee.ReadYourWrites));
    }

    [Test]
    public void Operations_of_one_instant_may_have_happened_in_any_order()
    {
        var put = Instant(Put(1, "k", "a", 1, 10));
        var newer = Instant(Put(1, "k", "b", 2, 10));

        Assert.That(InBothOrders(put, Instant(Get(1, "k", null, 0, 10))), Is.All.Null);
        Assert.That(InBothOrders(put, Instant(Get(1, "k", "a", 1, 10))), Is.All.Null);
        Assert.That(InBothOrders(put, newer), Is.All.Null);
        Assert.That(InBothOrders(put, newer, Get(1, "k", "a", 1, 10)), Is.All.EqualTo(SessionGuarantee.ReadYourWrites));
    }

    [Test]
    public void A_get_learns_from_a_put_that_is_called_at_the_instant_of_its_return([Values(1, 3)] int writer, [Values(10, 11)] long end)
    {
        Operation[] history =
        [
            Put(writer, "first", "a", 1, 1), Put(writer, "second", "b", 2, 10) with { Return = end },
            Get(2, "second", "b", 2, 9), Get(2, "first", null, 0, 20),
        ];

        Assert.That(InBothOrders(history), Is.All.EqualTo(SessionGuarantee.MonotonicWrites));
    }

    [Test]
    public void A_coarse_clock_makes_no_right_history_wrong([Values(10, 50, 1_000)] int tick)
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var history = Shuffled(Coarse(Generator(seed).Make(), tick), new Random(seed));

            Assert.That(SessionChecker.Check(history).Anomaly?.InOneSentence(), Is.Null, () => $"seed {seed}");
        }
    }

    [Test]
    public void The_verdict_does_not_depend_on_the_order_of_the_lines([Values(10, 50)] int tick)
    {
        HashSet<bool> verdicts = [];
        for (int seed = 0; seed < 300; seed++)
        {
            var generator = Generator(seed);
            var history = generator.Make();
            generator.PlantFault(history);
            var random = new Random(seed);

            bool[] areLegal = [.. Enumerable.Range(0, 5).Select(_ => Broken(Shuffled(Coarse(history, tick), random)) is null)];

            Assert.That(areLegal, Is.All.EqualTo(areLegal[0]), () => $"seed {seed}");
            verdicts.Add(areLegal[0]);
        }

        Assert.That(verdicts, Has.Count.EqualTo(2));
    }

    private static IEnumerable<Operation> Coarse(IEnumerable<Operation> history, int tick) =>
        history.Select(operation => operation with { Call = operation.Call / tick, Return = operation.Return / tick });

    private static Operation[] Shuffled(IEnumerable<Operation> history, Random random)
    {
        Operation[] shuffled = [.. history];
        random.Shuffle(shuffled);
        return shuffled;
    }

    private static Operation Instant(Operation operation) => operation with { Return = operation.Call };

    private static SessionGuarantee?[] InBothOrders(params Operation[] history) => [Broken(history), Broken([.. history.Reverse()])];

    private static SessionGenerator Generator(int seed) =>
        new(seed) { Sessions = 2 + (seed % 5), Count = 20 + (seed % 60), Keys = 1 + (seed % 4) };

    private static Operation Put(long client, string key, string? value, long stamp, long call) =>
        new(client, OperationKind.Put, key, call, call + 1) { Value = value, Version = stamp };

    private static Operation Get(long client, string key, string? value, long stamp, long call) =>
        new(client, OperationKind.Get, key, call, call + 1) { Value = value, Version = stamp };

    private static SessionGuarantee? Broken(params Operation[] history) => SessionChecker.Check(history).Anomaly?.Guarantee;

    private static IEnumerable<string>? Describe(params Operation[] history) => SessionChecker.Check(history).Anomaly?.Tell();
}
