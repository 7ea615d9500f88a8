namespace Labs.Checking.Tests;

/// <summary>Tests the explanations of illegal and of undecided histories.</summary>
public sealed class EvidenceTests
{
    [Test]
    public void Evidence_shows_the_longest_legal_order_and_the_operation_that_cannot_follow()
    {
        string lines = "0 10..20 put a\n1 15.. append b\n2 25..30 get ab\n3 35..40 get a\n4 50..60 put c\n5 70..80 get ?";

        var result = HistoryText.Check(SequentialModel.Kv, lines);

        Assert.That(result.Contradictions.Single().Tell(), Is.EqualTo([
            "Key \"x\": the longest legal order up to 40 has 3 operations:",
            "  client 0 put \"a\" in \"x\", 10 to 20",
            "  client 1 appended \"b\" to \"x\", called at 15 and never returned",
            "  client 2 got \"ab\" from \"x\", 25 to 30",
            "Then the key holds \"ab\". No legal order continues with:",
            "  client 3 got \"a\" from \"x\", 35 to 40",
        ]));
    }

    [Test]
    public void Evidence_shows_the_initial_state_if_even_the_first_operation_is_impossible()
    {
        var result = HistoryText.Check(SequentialModel.VersionedKv, "0 1..5 put a 3\n1 2..6 get a 9");

        Assert.That(result.Contradictions.Single().Tell(), Is.EqualTo([
            "Key \"x\" does not exist at the beginning. No order of the operations explains the result of the one that returned first:",
            "  client 0 put \"a\" in \"x\" if its version was 3, 1 to 5",
        ]));
    }

    [Test]
    public void Evidence_shows_only_the_end_of_a_long_order()
    {
        string writes = string.Join('\n', Enumerable.Range(0, 30).Select(i => $"0 {10 * i}..{(10 * i) + 5} write v{i}"));

        var result = HistoryText.Check(SequentialModel.Register, $"{writes}\n0 500..501 read v3");

        Assert.That(result.Contradictions.Single().Tell(stepsMax: 2, _ => "here: "), Is.EqualTo([
            "Key \"x\": the longest legal order up to 501 has 30 operations (here are the last 2):",
            "  here: client 0 wrote \"v28\" to \"x\", 280 to 285",
            "  here: client 0 wrote \"v29\" to \"x\", 290 to 295",
            "Then the key holds \"v29\". No legal order continues with:",
            "  here: client 0 read \"v3\" from \"x\", 500 to 501",
        ]));
    }

    [Test]
    public void Evidence_fits_in_one_sentence_and_uses_the_callers_time_format()
    {
        var later = HistoryText.Check(SequentialModel.Kv, "0 10..20 put a\n1 25..30 get b").Contradictions.Single();
        var first = HistoryText.Check(SequentialModel.Kv, "0 10..20 get b").Contradictions.Single();

        Assert.That(
            later.InOneSentence(time => $"{time} ms"),
            Is.EqualTo("no order of the operations explains this: client 1 got \"b\" from \"x\", 25 ms to 30 ms; "
                + "after the longest legal order, of 1 operation, the key \"x\" holds \"a\""));
        Assert.That(
            first.InOneSentence(),
            Is.EqualTo("no order of the operations explains this: client 0 got \"b\" from \"x\", 10 to 20; "
                + "at the beginning the key \"x\" is empty"));
        Assert.That(later.Tell(time: time => $"{time} ms").Last(), Does.EndWith(", 25 ms to 30 ms"));
    }

    [TestCase("0 1..2 append a\n0 3..4 append b\n0 5..6 append c\n1 7..8 get ac", "b")]
    [TestCase("0 1..2 append a\n0 3..4 append b\n0 5..6 append c\n1 7..8 get aabc", "a")]
    [TestCase("0 1..2 append a\n0 3..4 put b\n0 5..6 put c\n1 7..8 get b", "c")]
    [TestCase("0 1..2 append a\n0 3..4 append ab\n0 5..6 append c\n1 7..8 get aab", "c")]
    [TestCase("0 1..2 append a\n0 3..4 append ab\n0 5..6 append c\n1 7..8 get ac", "ab")]
    [TestCase("0 1..2 append a\n0 3..4 append ab\n0 5..6 append c\n1 7..8 get aababc", "ab")]
    [TestCase("0 1..2 append a\n0 3..4 append ab\n0 5..6 append c\n1 7..8 get aabcab", "ab")]
    [TestCase("0 1..2 append a\n0 3..4 append b\n0 5..6 append ab\n1 7..8 get bab", "a")]
    [TestCase("0 1..2 append a\n0 3..4 append a\n0 5..6 append b\n1 7..8 get aa", "b")]
    [TestCase("0 1..2 put ab\n0 3..4 append a\n0 5..6 append b\n0 7..8 append c\n1 9..10 get abac", "b")]
    public void The_write_with_a_missing_or_repeated_effect_is_named(string history, string value) =>
        Assert.That(HistoryText.Check(SequentialModel.Kv, history).Contradictions.Single().Missed?.Value, Is.EqualTo(value));

    [Test]
    public void All_illegal_keys_and_no_others_are_reported()
    {
        Operation At(string key, string value) => new(key[0], OperationKind.Get, key, 0, 1) { Value = value };

        var result = new LinearizabilityChecker(SequentialModel.Kv).Check(new History([At("c", "?"), At("b", ""), At("a", "?")]));

        Assert.That(result.Contradictions.Select(contradiction => contradiction.Key), Is.EqualTo(["a", "c"]));
    }

    [Test]
    public void A_check_that_reaches_its_limit_of_states_is_undecided()
    {
        // The last read is impossible, but only a search through all orders of the 24 concurrent writes proves it.
        var result = HistoryText.Check(SequentialModel.Register, Hard, new CheckLimit { StatesMax = 100 });

        Assert.That((result.Verdict, result.OutOf.Single()), Is.EqualTo((CheckVerdict.Unknown, ("x", "states"))));
        Assert.That(HistoryText.Check(SequentialModel.Register, Hard).Verdict, Is.EqualTo(CheckVerdict.Illegal));
    }

    [Test]
    public void A_check_that_reaches_its_memory_limit_is_undecided()
    {
        var result = HistoryText.Check(SequentialModel.Register, Hard, new CheckLimit { BytesMax = 10_000 });

        Assert.That((result.Verdict, result.OutOf.Single()), Is.EqualTo((CheckVerdict.Unknown, ("x", "memory"))));
    }

    [Test]
    public void A_key_that_needs_too_much_memory_leaves_enough_for_the_next_key()
    {
        // The key with the most operations is checked first. A read that never returned makes no work.
        var hard = HistoryText.Parse(Hard).Operations
            .Concat(Enumerable.Range(1_000, 500).Select(client => new Operation(client, OperationKind.Read, "x", 0, null)));
        // This key needs only 4,096 bytes.
        var easy = Enumerable.Range(0, 200).SelectMany(i => new[]
        {
            new Operation(2_000, OperationKind.Write, "easy", 4 * i, (4 * i) + 1) { Value = $"{i}" },
            new Operation(2_000, OperationKind.Read, "easy", (4 * i) + 2, (4 * i) + 3) { Value = $"{i}" },
        });
        var history = new History([.. hard, .. easy]);

        var result = new LinearizabilityChecker(SequentialModel.Register).Check(history, new CheckLimit { BytesMax = 10_000 });

        Assert.That(result.OutOf.Select(key => key.Key), Is.EqualTo(["x"]));
    }

    [Test]
    public void A_cancelled_check_is_undecided()
    {
        var result = HistoryText.Check(SequentialModel.Register, Hard, new CheckLimit { Cancel = new CancellationToken(canceled: true) });

        Assert.That((result.Verdict, result.OutOf.Single()), Is.EqualTo((CheckVerdict.Unknown, ("x", "time"))));
    }

    [Test]
    public void An_illegal_key_makes_the_history_illegal_even_if_another_key_is_undecided()
    {
        var hard = HistoryText.Parse(Hard).Operations.Select(operation => operation with { Key = "hard" });
        Operation[] easy = [new(1_000, OperationKind.Read, "easy", 0, 1) { Value = "?" }];

        var history = new History([.. hard, .. easy]);

        var result = new LinearizabilityChecker(SequentialModel.Register).Check(history, new CheckLimit { StatesMax = 100 });

        Assert.That((result.Verdict, result.OutOf.Single().Key), Is.EqualTo((CheckVerdict.Illegal, "hard")));
    }

    [Test]
    public void The_result_does_not_depend_on_the_number_of_jobs()
    {
        var operations = new HistoryGenerator(SequentialModel.Kv, seed: 7) { Keys = 20, Count = 2_000, Clients = 20 }.Make();
        for (int i = 0; i < operations.Count; i += 200)
        {
            if (operations[i].IsRead) operations[i] = operations[i] with { Value = "?" };
        }

        var one = new LinearizabilityChecker(SequentialModel.Kv).Check(new History(operations));
        var four = new LinearizabilityChecker(SequentialModel.Kv).Check(new History(operations), new CheckLimit { Jobs = 4 });

        Assert.That(one.Contradictions, Is.Not.Empty);
        Assert.That(four.States, Is.EqualTo(one.States));
        Assert.That(Describe(four), Is.EqualTo(Describe(one)));

        IEnumerable<string> Describe(CheckResult result) => result.Contradictions.SelectMany(found => found.Tell());
    }

    private static string Hard => string.Join('\n', Enumerable.Range(0, 12).SelectMany(i => new[]
    {
        $"{i} 0..100 write v{i % 6}",
        $"{i + 100} 0..100 cas v{i % 6} w{i}",
    }).Append("500 200..201 read v0").Append("501 202..203 read v1"));
}
