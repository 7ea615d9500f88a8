using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Checks that servers share a row at the end of a stall only if their values are equal.</summary>
public sealed class EndStateTests
{
    private static readonly Subject Nothing = Subject.Load([FieldLab.Compile("public sealed class Nothing;")]);

    [Test]
    public void Sets_are_compared_in_any_order_and_their_examples_differ()
    {
        string[][] sets = [["a", "x", "y"], ["A", "x", "y"], ["y", "x", "a"]];

        var rows = Rows(server => new("state", $"such as {sets[server][^1]}") { Elements = sets[server] });

        Assert.That(rows, Is.EqualTo([
            "servers 0 and 2: state of 3 elements, with \"a\", without \"A\"",
            "server 1: state of 3 elements, with \"A\", without \"a\""]));
    }

    [Test]
    public void The_examples_tell_all_sets_apart()
    {
        string[][] sets = [["a", "b", "z"], ["a", "c", "z"], ["a", "d", "z"]];

        var rows = Rows(server => new("state", "three elements") { Elements = sets[server] });

        Assert.That(rows.Select(row => row.Split(':')[1]), Is.Unique.And.Exactly(3).Items.And.None.Contains("\"a\""));
    }

    [Test]
    public void Values_with_the_same_short_text_show_where_they_differ([Values] bool isShortenedBySuite)
    {
        string side = new('.', 100);

        var rows = Rows(server =>
        {
            string value = $"{side}{(server == 1 ? 'b' : 'a')}{side}";
            return isShortenedBySuite ? new("state", "...") { Whole = value } : new("state", value);
        });

        Assert.That(rows, Has.Count.EqualTo(2));
        Assert.That(rows[0], Does.StartWith("servers 0 and 2: ").And.Contains(".a."));
        Assert.That(rows[1], Does.StartWith("server 1: ").And.Contains(".b."));
    }

    [TestCase(-1, 0)]
    [TestCase(-5, -2)]
    [TestCase(-1, 1)]
    public void A_difference_of_negative_numbers_is_shown(int own, int other)
    {
        var subject = Subject.Load([FieldLab.Compile($$"""
            public sealed class Toy : IToy
            {
                private int _index = 9;
                public Toy(INode node) => node.Every(100.Milliseconds(), () => { _index = node.Id == 0 ? {{own}} : {{other}}; });
                public string Ask(string question) => $"{_index}";
            }
            """)]);

        var result = FieldLab.Run(subject, trial => new Group(trial).WaitForToysAsync());

        var rows = Diagnosis.Of(result.Run)!.Evidence.Select(row => row.Text);
        Assert.That(rows, Has.Member($"ends with _index = {own} (server 1: {other})"));
    }

    private static List<string> Rows(Func<int, StateValue> stateOf)
    {
        var result = FieldLab.Run(Nothing, trial => new Group(trial).WaitAsync(stateOf));
        return [.. WaitChain.Of(result.Run)!.State.DescribeDifferences()];
    }

    private sealed class Server(SimulatedNode node) : NodeHandle(node, $"server {node.Id}");

    private sealed class Group(Trial trial) : Cluster(trial)
    {
        public Task WaitForToysAsync()
        {
            Server[] servers = [.. World.AddGroup("toy", 2, (node, _) => Subject.Create<IToy>(node)).Select(node => new Server(node))];
            return UntilAsync(1.Seconds(), "agreement", "all", () => AllHave(servers, _ => false), "see the handout");
        }

        public Task WaitAsync(Func<int, StateValue> stateOf)
        {
            Server[] servers = [.. World.AddGroup("toy", 3, (node, _) => node).Select(node => new Server(node))];
            World.ShowState(node => [stateOf(node.Id)]);
            return UntilAsync(1.Seconds(), "agreement", "all", () => AllHave(servers, _ => false, "state"), "see the handout");
        }
    }
}
