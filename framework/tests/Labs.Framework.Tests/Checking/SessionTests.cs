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

    private static SessionGenerator Generator(int seed) =>
        new(seed) { Sessions = 2 + (seed % 5), Count = 20 + (seed % 60), Keys = 1 + (seed % 4) };

    private static Operation Put(long client, string key, string? value, long stamp, long call) =>
        new(client, OperationKind.Put, key, call, call + 1) { Value = value, Version = stamp };

    private static Operation Get(long client, string key, string? value, long stamp, long call) =>
        new(client, OperationKind.Get, key, call, call + 1) { Value = value, Version = stamp };

    private static SessionGuarantee? Broken(params Operation[] history) => SessionChecker.Check(history).Anomaly?.Guarantee;

    private static IEnumerable<string>? Describe(params Operation[] history) => SessionChecker.Check(history).Anomaly?.Tell();
}
