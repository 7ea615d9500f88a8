using System.Collections.Immutable;

namespace Labs.Checking.Tests;

/// <summary>Tests models that a lab defines.</summary>
[TestFixture, Parallelizable(ParallelScope.All)]
public sealed class OwnModelTests
{
    private static readonly string[] Keys = ["a", "b", "c"];

    [Test]
    public void Histories_of_a_queue_get_the_verdict_of_a_checker_that_tries_all_orders() => Compare<ImmutableList<string>>([], random =>
    {
        string item = Keys[random.Next(2)];
        return random.Next(4) switch
        {
            0 => new($"enqueue {item}", [], queue => [("ok", queue.Add(item))]),
            1 => new($"offer {item}", [], queue => [("ok", queue.Add(item)), ("maybe", queue.Add(item)), ("maybe", queue)]),
            2 => new("dequeue", [], queue => queue.IsEmpty ? [("empty", queue)] : [(queue[0], queue.RemoveAt(0))]),
            _ => new("wait for an item", [], queue => queue.IsEmpty ? [] : [(queue[0], queue.RemoveAt(0))]),
        };
    });

    [Test]
    public void Histories_of_a_set_get_the_verdict_of_a_checker_that_tries_all_orders() => Compare<ImmutableHashSet<string>>([], random =>
    {
        string item = Keys[random.Next(2)];
        return random.Next(10) switch
        {
            < 3 => new($"add {item}", [item], set => [($"{!set.Contains(item)}", set.Add(item))]),
            < 6 => new($"remove {item}", [item], set => [($"{set.Contains(item)}", set.Remove(item))]),
            < 9 => new($"contains {item}", [item], set => [($"{set.Contains(item)}", set)], IsRead: true),
            _ => new("take any", [], set => set.IsEmpty ? [("empty", set)] : [.. set.Order().Select(one => (one, set.Remove(one)))]),
        };
    });

    [Test]
    public void Histories_of_a_bank_get_the_verdict_of_a_checker_that_tries_all_orders() => Compare<int[]>([1, 1, 1], random =>
    {
        var (from, to) = (random.Next(3), random.Next(3));
        return random.Next(10) switch
        {
            < 5 => new($"transfer {from} {to}", [Keys[from], Keys[to]], bank => bank[from] == 0
                ? [("refused", bank)]
                : [("ok", [.. bank.Select((money, i) => money - (i == from ? 1 : 0) + (i == to ? 1 : 0))])]),
            < 9 => new($"balance {from}", [Keys[from]], bank => [($"{bank[from]}", bank)], IsRead: true),
            _ => new("largest", [], bank => [($"{bank.Max()}", bank)], IsRead: true),
        };
    });

    [Test]
    public void The_evidence_names_the_state_and_the_results_that_the_model_allows()
    {
        var queue = new Model<ImmutableList<string>>("queue", []);
        var enqueue = queue.Define<string, bool>("enqueue", (items, item) => [(true, items.Add(item))]);
        var dequeue = queue.Define<ValueTuple, string?>(
            "dequeue", (items, _) => items.IsEmpty ? [(null, items)] : [(items[0], items.RemoveAt(0))]);

        var result = Check(
            queue, enqueue.Returned(0, "a", true, 1, 2), enqueue.Returned(0, "b", true, 3, 4), dequeue.Returned(1, default, "b", 5, 6));

        Assert.That(string.Join('\n', result.Contradictions.Single().Tell()), Is.EqualTo("""
            The longest legal order up to 6 has 2 operations:
              client 0 called enqueue("a") and got true, 1 to 2
              client 0 called enqueue("b") and got true, 3 to 4
            Then the state is ["a", "b"], so the result must be "a". No legal order continues with:
              client 1 called dequeue() and got "b", 5 to 6
            """));
    }

    [Test]
    public void Results_are_compared_by_their_content()
    {
        var model = new Model<int>("constant", 0);
        var read = model.DefineRead<ValueTuple, Nested>("read", (_, _) => new(["a", "b"], new() { ["x"] = 1, ["y"] = 2 }));
        CheckVerdict Of(Nested result) => Check(model, read.Returned(0, default, result, 1, 2)).Verdict;

        Assert.That(Of(new(new[] { "a", "b" }, new() { ["y"] = 2, ["x"] = 1 })), Is.EqualTo(CheckVerdict.Ok));
        Assert.That(Of(new(["b", "a"], new() { ["x"] = 1, ["y"] = 2 })), Is.EqualTo(CheckVerdict.Illegal));
        Assert.That(Of(new(["a\", \"b"], new() { ["x"] = 1, ["y"] = 2 })), Is.EqualTo(CheckVerdict.Illegal));
    }

    [TestCase(false, CheckVerdict.Unknown)]
    [TestCase(true, CheckVerdict.Illegal)]
    public void Keys_keep_a_check_within_its_limit_of_states(bool hasKeys, CheckVerdict verdict)
    {
        var counters = new Model<ImmutableSortedDictionary<int, int>>("counters", ImmutableSortedDictionary<int, int>.Empty);
        var next = counters.Define<int, int>(
            "next",
            (all, key) => [(all.GetValueOrDefault(key), all.SetItem(key, all.GetValueOrDefault(key) + 1))],
            hasKeys ? key => [$"{key}"] : null);
        var history = new History(
            [.. Enumerable.Range(0, 20).Select(key => next.Returned(key, key, 0, 1, 2)), next.Returned(0, 0, 0, 3, 4)]);

        var result = new LinearizabilityChecker(counters).Check(history, new CheckLimit { StatesMax = 1000 });

        Assert.That(result.Verdict, Is.EqualTo(verdict));
    }

    [Test]
    public void A_model_that_changes_its_argument_is_refused()
    {
        var model = new Model<HashSet<int>>("set", []);
        var add = model.Define<int, bool>("add", (set, item) => [(set.Add(item), set)]);

        Assert.That(() => Check(model, add.Returned(0, 1, true, 1, 2)),
            Throws.InvalidOperationException.With.Message.Contains("'add' changes"));
    }

    [Test]
    public void An_operation_of_another_model_is_refused()
    {
        var read = new Model<int>("one", 0).DefineRead<int, int>("read", (state, _) => state);

        Assert.That(() => Check(new Model<int>("other", 0), read.Returned(0, 0, 0, 1, 2)), Throws.TypeOf<HistoryException>());
    }

    private static CheckResult Check(ServiceModel model, params Operation[] operations) =>
        new LinearizabilityChecker(model).Check(new History(operations));

    private static void Compare<TState>(TState initial, Func<Random, Call<TState>> draw)
    {
        const int Histories = 2000;
        int legal = 0;
        for (int seed = 0; seed < Histories; seed++)
        {
            var model = new Model<TState>("model", initial);
            var entries = Generate(initial, draw, new Random(seed));
            Operation[] operations = [.. entries.Select((entry, client) => entry.In(model, client))];

            bool isLegal = AnyOrderIsLegal(initial, entries);

            legal += isLegal ? 1 : 0;
            Assert.That(
                Check(model, operations).Verdict,
                Is.EqualTo(isLegal ? CheckVerdict.Ok : CheckVerdict.Illegal),
                () => $"seed {seed}\n{string.Join('\n', operations)}");
        }

        Assert.That(legal, Is.InRange(Histories / 10, Histories * 9 / 10), "both verdicts must be tested");
    }

    // Each call takes effect at a multiple of ten. Some are then moved, lost, or get the result that they would have had at the start.
    private static List<Entry<TState>> Generate<TState>(TState initial, Func<Random, Call<TState>> draw, Random random)
    {
        var (entries, state) = (new List<Entry<TState>>(), initial);
        for (int left = random.Next(3, 10); left > 0; left--)
        {
            var call = draw(random);
            var outcomes = call.Outcomes(random.Next(3) == 0 ? initial : state);
            int at = (10 * entries.Count) + (random.Next(4) == 0 ? random.Next(-40, 40) : 0);
            string? result = null;
            if (outcomes.Length > 0) (result, state) = outcomes[random.Next(outcomes.Length)];
            entries.Add(new(call, at - random.Next(12), result is null || random.Next(8) == 0 ? null : at + random.Next(12), result));
        }

        return entries;
    }

    private static bool AnyOrderIsLegal<TState>(TState state, List<Entry<TState>> rest) => rest.TrueForAll(entry => entry.Return is null)
        || rest.Where(next => !rest.Exists(other => other.Return < next.Called)).Any(next => next.Call.Outcomes(state)
            .Where(outcome => next.Return is null || outcome.Result == next.Result)
            .Any(outcome => AnyOrderIsLegal(outcome.Next, rest.FindAll(other => !ReferenceEquals(other, next)))));

    private sealed record Nested(IReadOnlyList<string> Items, Dictionary<string, int> Counts);

    private sealed record Call<TState>(
        string Name, string[] Keys, Func<TState, (string Result, TState Next)[]> Outcomes, bool IsRead = false);

    private sealed record Entry<TState>(Call<TState> Call, long Called, long? Return, string? Result)
    {
        public Operation In(Model<TState> model, int client)
        {
            var operation = Call.IsRead
                ? model.DefineRead<int, string>(Call.Name, (state, _) => Call.Outcomes(state)[0].Result, _ => Call.Keys)
                : model.Define<int, string>(Call.Name, (state, _) => Call.Outcomes(state), _ => Call.Keys);
            return Return is { } returned ? operation.Returned(client, 0, Result!, Called, returned) : operation.Pending(client, 0, Called);
        }
    }
}
