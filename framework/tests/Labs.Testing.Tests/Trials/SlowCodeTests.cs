using Labs.Simulation;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks that slow code gets a smaller trial, which still reaches its ending.</summary>
public sealed class SlowCodeTests
{
    // A debug build arranges the branches of these loops in another way. The log line doubles the steps of a traced run.
    private const string Server = """
        using Labs.Framework;
        using Labs.Toy;

        public sealed class Toy(INode node) : IToy
        {
            public string Ask(string text)
            {
                node.Log($"{Work()}");
                return $"{Work()}";
            }

            static int Work()
            {
                int i = 0;
                while (i < 0 || i == 5 || i < 500_000) i++;
                while (true)
                {
                    i++;
                    if (i == 7) continue;
                    switch (i % 8) { case 0: case 1: case 2: continue; case 3: i++; break; }
                    if (i > 1_000_000) return i;
                }
            }
        }
        """;

    private const string Source = """
        using System.Threading.Tasks;
        using Labs.Framework;
        using Labs.Simulation;
        using Labs.Testing;
        using Labs.Toy;

        public sealed class Bare(Trial trial) : Cluster(trial)
        {
            public object Create(INode node) => Subject.Create<IToy>(node);
        }

        sealed class Asking : PlanSearch
        {
            readonly System.Action _ask;
            int _asked;

            public Asking(Bare cluster) : base(cluster)
            {
                var server = World.AddGroup("server", 1, (node, _) => cluster.Create(node))[0];
                _ask = Steps.Define("ask", () =>
                {
                    _asked++;
                    server.InvokeAsync((IToy toy) => toy.Ask(""));
                    Time.WaitUntil(1.Milliseconds(), () => false);
                });
                Scale.Allow(Dimensions.Repetitions, 0);
            }

            protected override void Draw()
            {
                _ask();
                for (int i = 0; i < 4; i++) Scale.DrawRepetitions(3000);
            }

            protected override async Task FinishAsync() => World.NoteMargin("asked", _asked, 0);
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Search_it(Bare cluster) => new Asking(cluster).RunAsync();
        }
        """;

    private static readonly Scenario Search = Submissions.LoadSuite(Source, ["Search_it"]).Scenarios[0];
    private static readonly Subject Optimized = Load(OptimizationLevel.Release);

    [Test]
    [Category("Thorough")]
    public void The_smaller_trial_is_the_same_in_each_build_and_with_the_log()
    {
        var graded = TrialRunner.Run(Search, Optimized, seed: 1);
        var debug = TrialRunner.Run(Search, Load(OptimizationLevel.Debug), seed: 1);
        var logged = TrialRunner.Run(Search, Optimized, seed: 1, new TrialOptions { KeepTrace = true });

        Assert.That(graded.Verdict, Is.EqualTo(Verdict.Passed));
        Assert.That(Asked(graded.Run), Is.InRange(50, 70));
        Assert.That(debug.Run.TraceHash, Is.EqualTo(graded.Run.TraceHash));
        Assert.That(logged.Run.TraceHash, Is.EqualTo(graded.Run.TraceHash));
    }

    [Test]
    public void A_saved_plan_passes_only_at_its_full_size()
    {
        var plan = Searching.CounterSearch.Plan("ask", "repeat the last step 79 times, with the same texts");

        var result = TrialRunner.Run(Search, Optimized, seed: 1, new TrialOptions { Schedule = plan });

        Assert.That((result.Verdict, Asked(result.Run)), Is.EqualTo((Verdict.Passed, 80L)));
    }

    [TestCase(1, 0)]
    [TestCase(2, 1)]
    [TestCase(20, 1)]
    [TestCase(350, 18)]
    public void A_search_tolerates_a_few_unchecked_trials(int trials, int expected) =>
        Assert.That(Tolerance.UncheckedMax(trials), Is.EqualTo(expected));

    private static long Asked(RunResult run) => run.Margins.Single(margin => margin.What == "asked").Used;

    private static Subject Load(OptimizationLevel level) => Submissions.Load(Submissions.Compile("Labs.Toy", level, [Server]));
}
