using Labs.Checking.Transactions;

namespace Labs.Checking.Tests;

/// <summary>Tests whether transactions that append to lists are strictly serializable.</summary>
public sealed class ListAppendTests
{
    [Test]
    public void Histories_that_are_serializable_by_construction_pass()
    {
        for (int seed = 0; seed < 1_000; seed++)
        {
            var generator = new TransactionGenerator(seed) { Clients = 1 + (seed % 8), Count = 10 + (seed % 90), Keys = 1 + (seed % 5) };
            var history = generator.Make();

            Assert.That(ListAppendChecker.Check(history), Is.Null, () => $"seed {seed}");
        }
    }

    [Test]
    public void A_read_that_lacks_an_earlier_append_is_detected()
    {
        int changed = 0;
        for (int seed = 0; seed < 1_000; seed++)
        {
            var history = new TransactionGenerator(seed) { Count = 60 }.Make();
            // Selects reads whose last value was appended by a transaction that had returned before the read was called.
            bool IsOld(Transaction writer, Transaction reader) => writer.IsCommitted && writer.Return < reader.Call
                && writer.Steps.Any(step => step.Key == reader.Steps[0].Key && step.Appended == reader.Steps[0].List![^1]);
            var reads = history.Where(reader => reader.IsCommitted && reader.Steps is [{ List.Count: > 0 }, ..]
                && history.Any(writer => IsOld(writer, reader)));
            if (reads.ElementAtOrDefault(new Random(seed).Next(5)) is not { } read) continue;
            changed++;
            ListStep[] steps = [ListStep.Read(read.Steps[0].Key, [.. read.Steps[0].List!.SkipLast(1)])];
            history[history.IndexOf(read)] = read with { Steps = steps };

            Assert.That(ListAppendChecker.Check(history), Is.Not.Null, () => $"seed {seed}: {string.Join(" ", steps.Select(s => s.Key))}");
        }

        Assert.That(changed, Is.GreaterThan(900));
    }

    [Test]
    public void The_verdict_matches_that_of_a_checker_that_tries_all_orders()
    {
        int legal = 0;
        for (int seed = 0; seed < 10_000; seed++)
        {
            var random = new Random(seed);
            var history = new TransactionGenerator(seed) { Clients = 3, Count = 2 + (seed % 4), Keys = 1 + (seed % 2), Lost = 15 }.Make();
            for (int i = random.Next(4); i >= 0; i--) Change(history, random);
            bool expected = TransactionOrders.AnyIsLegal(history);
            legal += expected ? 1 : 0;

            var anomaly = ListAppendChecker.Check(history);

            Assert.That(anomaly is null, Is.EqualTo(expected), () => $"seed {seed}\n{string.Join("\n", Describe(history, anomaly))}");
        }

        Assert.That(legal, Is.InRange(5_000, 8_500));
    }

    [Test]
    public void Two_transactions_that_miss_each_others_appends_are_reported_as_a_cycle()
    {
        Transaction[] skew =
        [
            new(1, [ListStep.Read("x", []), ListStep.Append("y", 1)], 10, 20),
            new(2, [ListStep.Read("y", []), ListStep.Append("x", 2)], 12, 22),
        ];

        Assert.That(ListAppendChecker.Check(skew)?.Tell(transaction => $"line {transaction.Client}: "), Is.EqualTo([
            "2 transactions have no order: each must come before the next one, and the last before T1:",
            "  T1 = line 1: client 1, 10 to 20: read \"x\" = [], append 1 to \"y\"",
            "  T2 = line 2: client 2, 12 to 22: read \"y\" = [], append 2 to \"x\"",
            "T1 comes before T2: it reads \"x\" without the 2 that T2 appended.",
            "T2 comes before T1: it reads \"y\" without the 1 that T1 appended.",
        ]));
    }

    [Test]
    public void A_stale_read_is_explained_by_the_times_of_the_transactions()
    {
        Transaction[] stale =
        [
            new(1, [ListStep.Append("x", 1)], 10, 20),
            new(2, [ListStep.Read("x", [])], 21, 30),
        ];

        Assert.That(ListAppendChecker.Check(stale)?.Reasons, Is.EquivalentTo([
            "T1 comes before T2: it returned before T2 was called.",
            "T2 comes before T1: it reads \"x\" without the 1 that T1 appended.",
        ]));
    }

    [Test]
    public void A_lost_append_gets_no_place_in_the_list()
    {
        Transaction[] lost =
        [
            new(1, [ListStep.Append("x", 1)], 10, 20),
            new(2, [ListStep.Append("x", 2)], 21, 40),
            new(3, [ListStep.Read("x", [2])], 5, 50),
        ];

        Assert.That(
            ListAppendChecker.Check(lost)?.Reasons,
            Has.Member("T2 comes before T1: its 2 is in \"x\", but no read shows the 1 of T1 there."));
    }

    [TestCase("T1 reads 1 in \"x\", which T2 appended, although T2 was aborted", "1 10..20 a1 aborted", "2 11..30 r1")]
    [TestCase("T1 reads only a part of what T2 appended to \"x\": 1 without 2", "1 10..20 a1 a2", "2 11..30 r1")]
    [TestCase("T1 reads 3 in \"x\", which no transaction appended", "1 10..20 r3")]
    [TestCase("T1 reads 1 twice in \"x\"", "1 10..20 a1", "2 11..30 r1,1")]
    [TestCase("T1 reads 1 in \"x\" before it appends it", "1 10..20 r1 a1")]
    [TestCase("T1 reads \"x\" as if its own earlier steps had not happened", "1 10..20 a1 r")]
    [TestCase(
        "T1 reads 1 and T2 reads 2 at place 1 of \"x\", although values are only added at the end",
        "1 10..20 a1", "2 10..20 a2", "3 11..30 r2,1", "4 11..30 r1")]
    [TestCase("T1 reads 2 in \"x\" before 1, or without it, but T2 appended 1 first", "1 10..20 a1 a2", "2 11..30 r2,1")]
    public void A_read_that_is_impossible_in_any_order_is_explained_in_one_sentence(string expected, params string[] lines) =>
        Assert.That(ListAppendChecker.Check([.. lines.Select(Parse)])?.Summary, Is.EqualTo(expected));

    [Test]
    public void A_history_that_appends_a_value_twice_is_refused() =>
        Assert.That(
            () => ListAppendChecker.Check([Parse("1 10..20 a1"), Parse("2 10..20 a1")]),
            Throws.TypeOf<HistoryException>().With.Message.EqualTo("it appends 1 to \"x\", as another step does"));

    private static Transaction Parse(string line)
    {
        string[] words = line.Split(' ');
        long[] times = [.. words[1].Split("..").Select(long.Parse)];
        bool isAborted = words[^1] == "aborted";
        var steps = words[2..].Where(word => word != "aborted").Select(word => word[0] == 'a'
            ? ListStep.Append("x", long.Parse(word[1..]))
            : ListStep.Read("x", [.. word[1..].Split(',', StringSplitOptions.RemoveEmptyEntries).Select(long.Parse)]));
        return new Transaction(long.Parse(words[0]), [.. steps], times[0], times[1]) { IsAborted = isAborted };
    }

    // Moves a transaction in time, removes the last value of a read, or adds a value to it.
    private static void Change(List<Transaction> history, Random random)
    {
        int i = random.Next(history.Count);
        var transaction = history[i];
        if (random.Next(2) == 0 && transaction.Return is { } end)
        {
            long shift = random.Next(-20, 20);
            history[i] = transaction with { Call = transaction.Call + shift, Return = end + shift };
            return;
        }

        ListStep[] steps = [.. transaction.Steps];
        int read = random.Next(steps.Length);
        if (steps[read].List is not { } list) return;
        steps[read] = ListStep.Read(steps[read].Key, random.Next(3) == 0 ? [.. list, random.Next(1, 8)] : [.. list.SkipLast(1)]);
        history[i] = transaction with { Steps = steps };
    }

    private static IEnumerable<string> Describe(List<Transaction> history, TransactionAnomaly? anomaly) =>
        [.. anomaly?.Tell() ?? ["nothing found"], .. new TransactionAnomaly("all", history, []).Tell()];
}
