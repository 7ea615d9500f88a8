using Labs.Simulation;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Tests the last link of a chain, which names the code that would end the wait.</summary>
public sealed class SkippedCodeTests
{
    private const string Source = """
        using System.Collections.Generic;
        using System.Threading.Tasks;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed record Vote : IRequest<Voted>;
        public sealed record Voted(int Number);

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly string _scenario;
            private readonly int[] _seats = [0];
            private readonly HashSet<int> _voters = [];
            private readonly TaskCompletionSource _won = new();

            public Toy(INode node, string scenario)
            {
                (_node, _scenario) = (node, scenario);
                node.Handle((Vote vote) => OnVote());
                if (node.Id == 0 && scenario != "Asks")
                    node.Start(RunAsync);
            }

            private bool HasWon { get; set; }

            public string Ask(string question) => HasWon ? "won" : "";

            public Task WinAsync() => _scenario == "Asks" ? AskAsync() : _won.Task; // promises

            private async Task AskAsync()
            {
                while (await _node.Connect("store/0").CallAsync(new Vote()) is not { Number: > 0 }) // asks
                    await _node.Delay(50.Milliseconds()); // pauses
            }

            private async Task RunAsync()
            {
                for (int round = 0; ; round++)
                {
                    if (_scenario != "Stops" || round == 0)
                        await RequestAsync(); // stops
                    await _node.Delay(50.Milliseconds());
                }
            }

            private async Task RequestAsync()
            {
                var voted = await _node.Others[0].CallAsync(new Vote()); // requests
                Count(voted!.Number);
            }

            private void Count(int voter)
            {
                _voters.Add(voter);
                if (_voters.Count > 1)
                    Win(); // counts
            }

            private void Win()
            {
                HasWon = true;
                _won.SetResult();
            }

            private Voted OnVote()
            {
                Fill(_seats, _node.Id > 5 ? 1 : 0);
                return new Voted(_seats[0]); // answers
            }

            private static void Fill(int[] seats, int number)
            {
                if (number > 0)
                    seats[0] = number > 1 ? 2 : 1; // fills
            }
        }
        """;

    private const string Scenarios = """
        using System;
        using System.Linq;
        using System.Threading.Tasks;
        using Labs.Simulation;
        using Labs.Testing;
        using Labs.Toy;

        public sealed class Server(SimulatedNode node) : NodeHandle(node, "server");

        public sealed class Pair(Trial trial) : Cluster(trial)
        {
            public async Task RunAsync(string scenario)
            {
                var node = World.AddGroup("toy", 2, (node, _) => Subject.Create<IToy>(node, scenario))[0];
                if (scenario == "Asks")
                    World.AddGroup("store", 1, (node, _) => Subject.Create<IToy>(node, scenario));
                await PassAsync(TimeSpan.FromMilliseconds(20));
                var limit = TimeSpan.FromSeconds(1);
                if (scenario is "Asks" or "Waits")
                    await WithinAsync(limit, "a win", "server 0", node.InvokeAsync(async (IToy toy) => await Win(toy)), "see");
                await UntilAsync(limit, "a win", "server 0", () => AllHave([new Server(node)], HasWon, "won"), "see");
            }

            static Task Win(IToy toy) => (Task)toy.GetType().GetMethod("WinAsync").Invoke(toy, null);

            static bool HasWon(Server server) => server.Node.Inspect((IToy toy) => toy.Ask("")) == "won";
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Counts(Pair pair) => pair.RunAsync("Counts");
            [Scenario(Part = "A")] public Task Stops(Pair pair) => pair.RunAsync("Stops");
            [Scenario(Part = "A")] public Task Asks(Pair pair) => pair.RunAsync("Asks");
            [Scenario(Part = "A")] public Task Waits(Pair pair) => pair.RunAsync("Waits");
        }
        """;

    private static readonly string[] Names = ["Counts", "Stops", "Asks", "Waits"];
    private static readonly Suite Suite = Submissions.LoadSuite(Scenarios, Names);
    private static readonly Subject Toy = Submissions.Load(Submissions.Compile("Labs.Toy", OptimizationLevel.Release, [Source]));

    [TestCase("Counts", "requests answers counts", "server 0 still runs Count, but doesn't reach the code that changes HasWon")]
    [TestCase("Stops", "requests answers stops", "server 0 still runs RunAsync, but doesn't reach the code that sends a request")]
    [TestCase("Waits", "promises counts", "server 0 still runs Count, but doesn't reach the code that completes a task")]
    [TestCase(
        "Asks",
        "pauses asks answers fills",
        "That answer depends on _seats; store/0 still runs Fill, but doesn't reach the code that changes it")]
    public void A_chain_ends_at_the_line_that_the_running_code_passes_by(string scenario, string lines, string text)
    {
        var clues = Stall.In(Run(scenario, keepTrace: true).Run)!.Clues;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(clues[^1].Text, Is.EqualTo(text));
        Assert.That(
            clues.Select(clue => clue.Source).OfType<SourceLine>(),
            Is.EqualTo(lines.Split(' ').Select(comment => SourceLines.Of(Source, comment))));
    }

    [Test]
    public void The_search_for_skipped_code_does_not_change_the_trial([ValueSource(nameof(Names))] string scenario)
    {
        var (plain, explained) = (Run(scenario, keepTrace: false).Run, Run(scenario, keepTrace: true).Run);

        Assert.That((explained.TraceHash, explained.Failure?.Reason), Is.EqualTo((plain.TraceHash, plain.Failure!.Reason)));
    }

    [Test]
    public void A_run_whose_code_is_hidden_names_no_method_and_no_field() => Assert.That(
        string.Concat(Stall.In(Run("Counts", keepTrace: true).WithoutCode().Run)!.Lines()),
        Does.Contain("Voted").And.Not.Contain("Count").And.Not.Contain("HasWon"));

    private static TrialResult Run(string scenario, bool keepTrace) =>
        TrialRunner.Run(Suite.Find(scenario)!, Toy, seed: 1, new TrialOptions { KeepTrace = keepTrace });
}
