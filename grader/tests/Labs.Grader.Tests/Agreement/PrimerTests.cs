using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Compiles the examples of the page on C# with the rules for students' code, and runs them in the simulation.</summary>
[Category("Thorough")]
public sealed class PrimerTests
{
    private const string Driver = """
        public sealed class Primer(Trial trial) : Cluster(trial)
        {
            public async Task RunAsync()
            {
                var server = World.AddGroup("server", 1, (node, _) => new CounterServer(node))[0];
                var client = World.AddClients("client", 1, (node, _) => new CounterClient(node))[0];
                var queued = World.AddClients("queued", 1, (node, _) => new OneAtATime(node, new CounterClient(node)))[0];
                Expect.Safety(await client.InvokeAsync((CounterClient one) => one.AddAllAsync([1, 2, 3])) == 6, "all");
                server.Crash();
                Expect.Safety(await client.InvokeAsync((CounterClient one) => one.AddOrGiveUpAsync(0, 1.Seconds())) is null, "gives up");
                server.Start();
                Expect.Safety(await queued.InvokeAsync((OneAtATime one) => one.AddAsync(4)) == 10, "queued");
                var inbox = World.AddClients("inbox", 1, (node, _) => new Inbox(node))[0];
                Expect.Safety(await inbox.InvokeAsync((Inbox one) => one.TakeOrGiveUpAsync(1.Seconds())) is null, "empty");
                var taken = inbox.InvokeAsync((Inbox one) => one.TakeOrGiveUpAsync(1.Seconds()));
                await PassAsync(10.Milliseconds());
                await inbox.InvokeAsync((Inbox one) => one.Add("item"));
                Expect.Safety(await taken == "item", "loses no item");
                var (machine, restored) = (new StockMachine(), new StockMachine());
                machine.Apply(StockMachine.BuyTea());
                restored.Restore(machine.Snapshot());
                Expect.Safety(LabCodec.Decode<int>(restored.Apply(LabCodec.Encode(new Count("tea")))) == 3, "snapshot");
                Expect.Safety(LabCodec.Decode<Stock>(restored.Snapshot()).Purchases == 1, "a member that changes");
            }
        }

        public sealed class PrimerScenarios
        {
            [Scenario(Part = "A")]
            public Task Examples(Primer primer) => primer.RunAsync();
        }
        """;

    [Test]
    public void The_examples_compile_and_work()
    {
        var lab = BuiltLab.All.Single(one => one.Name == "kv-server");
        string page = File.ReadAllText(Path.Combine(BuiltLab.RootFolder, "labs", "CSHARP.md"));
        var examples = page.Split("```").Where((_, i) => i % 2 == 1).Select(block => block["csharp".Length..]);
        string source = $"using System.Threading.Channels;\n{string.Concat(examples)}\n{Driver}";
        SourceFile[] files = [new("Primer.cs", Encoding.UTF8.GetBytes(source))];

        var compiled =
            CompilePipeline.Run(new MyTestsSources(new LabCatalog(BuiltLab.RootFolder).LoadSuite(lab.Name).Files, files).ToJob());

        Assert.That(compiled.Violations.Concat(compiled.Warnings), Is.Empty);
        var result = TrialRunner.Run(new MyTests(compiled.Images[0], []).Load(lab.Suite).Scenarios.Single(), lab.Subject, seed: 1);
        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Reason);
    }
}
