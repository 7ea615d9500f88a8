using Labs.Grader.Authoring;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a soak finds a rare step that can't be read from a saved plan.</summary>
public sealed class UnreadableStepTests
{
    private const string Name = "Search_in_numbers";
    private const int RareTrial = 150;

    private static readonly ulong RareSeed = Seeds.Derive(1, Name, RareTrial);

    [TestCase(RareTrial, true, "saved plans give the same runs")]
    [TestCase(RareTrial + 1, false, "can't be read: '10' doesn't fit into 'count to NUMBER'")]
    public void A_soak_reads_the_steps_of_all_its_trials(int trials, bool passes, string expected)
    {
        var attribute = new ScenarioAttribute { Part = "A", Declared = trial => new Counting(new Empty(trial)).RunAsync() };
        var search = Scenario.From(method: null, attribute, new LabScenario(Name, 1, trials, Tolerance.None));
        var soak = new Soak(BuiltLab.All.Single(lab => lab.Name == "kv-server").Subject, _ => trials, Seed: 1, Subsets: 0, Servers: null);
        using var output = new StringWriter();
        var context = new CommandContext(TextReader.Null, output, output, ".", _ => null);

        bool hasPassed = soak.Run([search], new TrialThreads(1, context));

        Assert.That(output.ToString(), Does.Contain(expected));
        Assert.That(hasPassed, Is.EqualTo(passes));
    }

    private sealed class Counting : PlanSearch
    {
        private readonly Action<int> _count;

        public Counting(Cluster cluster)
            : base(cluster) => _count = Steps.Define("count to {}", StepWord.Number(0, 9), _ => { });

        protected override void Draw() => _count(World.Seed == RareSeed ? 10 : 9);

        protected override Task FinishAsync() => Task.CompletedTask;
    }

    private sealed class Empty(Trial trial) : Cluster(trial);
}
