using Labs.Checking.Replicas;

namespace Labs.Checking.Tests;

/// <summary>Tests which states replicas may have once they have had time to agree.</summary>
public sealed class ReplicaTests
{
    private static readonly HashSet<string> Confirmed = ["a", "b"];
    private static readonly HashSet<string> Attempted = ["a", "b", "c"];

    [Test]
    public void Replicated_sets_must_be_equal_without_lost_or_invented_elements()
    {
        Assert.That(Problem(["a", "b"], ["b", "a"]), Is.Null);
        Assert.That(Problem(["a", "b", "c"], ["a", "b", "c"]), Is.Null);
        Assert.That(Problem(["a", "b"], ["a"]), Is.EqualTo("server 1 lacks \"b\", whose addition was confirmed"));
        Assert.That(Problem(["a", "b"], ["a", "b", "c"]), Is.EqualTo("server 0 lacks \"c\", which server 1 has"));
        Assert.That(Problem(["a", "b", "d"], ["a", "b", "d"]), Is.EqualTo("server 0 has \"d\", which no client added"));
        Assert.That(Problem(["a", "b", "b"], ["a", "b"]), Is.EqualTo("server 0 returns an element twice"));

        static string? Problem(string[] first, string[] second) => Convergence.ProblemOfSet([first, second], Confirmed, Attempted);
    }

    [Test]
    public void All_replicas_must_hold_the_value_with_the_highest_stamp()
    {
        Operation[] puts = [Put("a", 3), Put("b", 5), Put("lost", 0) with { Return = null }];

        Assert.That(Problem(("b", 5), ("b", 5)), Is.Null);
        Assert.That(Problem(("lost", 8), ("lost", 8)), Is.Null);
        Assert.That(Problem(("b", 5), ("a", 3)), Is.EqualTo("server 1 has \"a\" with stamp 3, but server 0 has \"b\" with stamp 5"));
        Assert.That(Problem(("a", 3), ("a", 3)), Is.EqualTo("all servers have \"a\" with stamp 3, but \"b\" was put with stamp 5"));
        Assert.That(Problem(("a", 5), ("a", 5)), Is.EqualTo("all servers have \"a\" with stamp 5, which is not a put that any client made"));

        string? Problem(params (string? Value, long Stamp)[] replicas) => Convergence.ProblemOfKey(replicas, puts);
        static Operation Put(string value, long stamp) => new(0, OperationKind.Put, "k", 1, 2) { Value = value, Version = stamp };
    }

    [Test]
    public void The_possible_totals_include_each_choice_of_uncertain_changes()
    {
        for (int seed = 0; seed < 1_000; seed++)
        {
            var random = new Random(seed);
            long[] certain = [.. Enumerable.Range(0, 5).Select(_ => random.NextInt64(-20, 20))];
            long[] uncertain = [.. Enumerable.Range(0, random.Next(7)).Select(_ => random.NextInt64(-20, 20))];
            var expected = Enumerable.Range(0, 1 << uncertain.Length)
                .Select(choice => certain.Sum() + uncertain.Where((_, i) => (choice & (1 << i)) != 0).Sum())
                .ToHashSet();

            var totals = new PossibleTotals(certain, uncertain);

            Assert.That(Enumerable.Range(-300, 600).Where(total => totals.Contains(total)), Is.EquivalentTo(expected), () => $"seed {seed}");
        }

        Assert.That($"{new PossibleTotals([3], [1, 7])}", Is.EqualTo("3 to 4, 10 to 11"));
    }
}
