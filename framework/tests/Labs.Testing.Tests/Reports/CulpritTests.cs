using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that a report names the code that is at fault, and not correct code that has run at the same moment.</summary>
public sealed class CulpritTests
{
    private const string StepDown = "stops leading by itself";

    private const string Source = """
        public interface IRole;
        public sealed class Leading : IRole { public int Beats; }
        public sealed class Following : IRole { public int Beats; }
        public sealed record Ping : IRequest<Ping>;

        public sealed class Toy(INode node) : IToy
        {
            private readonly System.Threading.CancellationTokenSource _lifetime = new();
            private IRole _role = new Leading();

            private int Depth => Below(Sum(3));

            public string Ask(string command)
            {
                if (command == "listen") node.Handle((Ping ping) => ping);
                if (command == "tick") node.Start(TickAsync);
                if (command == "wait") node.Start(async () => await new TaskCompletionSource().Task.WaitAsync(_lifetime.Token)); // wait
                if (command == "resign") node.Start(ResignAsync);
                if (command == "cancel") _lifetime.Cancel();
                if (command == "recurse") return $"{Depth}";
                return _role is Leading ? "leader" : "follower";
            }

            private int Below(int depth) => depth + Depth;

            private int Sum(int count) => count == 0 ? 0 : count + Sum(count - 1) - Zero();

            private static int Zero() => 0;

            private async Task TickAsync()
            {
                using var ticks = new System.Threading.PeriodicTimer(10.Seconds(), node.Clock);
                await ticks.WaitForNextTickAsync(_lifetime.Token); // tick
            }

            private async Task ResignAsync()
            {
                await node.Delay(50.Milliseconds());
                _role = new Following(); // resign
                await node.Others[0].CallAsync(new Ping(), 1.Seconds());
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [Test]
    public void An_uncaught_cancellation_names_the_await([Values("tick", "wait")] string wait)
    {
        var failure = Run([wait, "cancel"]).Run.Failure!;

        Assert.That(failure.Reason, Does.Contain("CanceledException"));
        Assert.That(CodePlace.WithCallersIn(failure.Details).Select(place => place.Line), Is.EqualTo([LineOf(wait)]));
    }

    [Test]
    public void An_endless_recursion_names_its_methods_and_not_their_helpers() =>
        Assert.That(Run(["recurse"]).Run.Failure!.Reason, Does.Contain(": Toy.Depth calls itself without end, through Toy.Below; "));

    [Test]
    public void A_leader_that_stops_by_itself_is_shown_with_the_change_of_its_turn()
    {
        var row = StepDownIn(Run(["resign"]));

        Assert.That(row.DetailLines, Is.EqualTo(["_role: IRole.Leading(Beats=0) -> IRole.Following(Beats=0)"]));
        Assert.That(row.Source?.Line, Is.EqualTo(LineOf("resign")));
    }

    [Test]
    public void Without_fields_such_a_leader_gets_no_line() => Assert.That(StepDownIn(Run(["resign"], keepsFields: false)).Source, Is.Null);

    private static Evidence StepDownIn(TrialResult result)
    {
        var rows = Diagnosis.Of(result.Run)!.ShownRows.ToList();
        Assert.That(rows.Select(row => row.Text), Has.Member(StepDown), string.Join('\n', result.Run.Trace.Select(TraceText.Line)));
        return rows.Single(row => row.Text == StepDown);
    }

    private static int LineOf(string mark) =>
        FieldLab.FirstLine + Array.FindIndex(Source.Split('\n'), line => line.EndsWith($"// {mark}", StringComparison.Ordinal));

    private static TrialResult Run(string[] commands, bool keepsFields = true) =>
        FieldLab.Run(Toy, trial => AskAsync(trial, commands), keepsFields: keepsFields);

    private static async Task AskAsync(Trial trial, string[] commands)
    {
        var servers = trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node));
        trial.World.ShowState(node => node.Id == 0 ? [RoleOf(node)] : null);
        await trial.World.Tester.Delay(10.Milliseconds());
        await servers[1].InvokeAsync((IToy toy) => toy.Ask("listen"));
        foreach (string command in commands)
        {
            await servers[0].InvokeAsync((IToy toy) => toy.Ask(command));
            await trial.World.Tester.Delay(100.Milliseconds());
        }

        trial.World.Fail(FailureKind.Liveness, "no server leads");
    }

    private static StateValue RoleOf(SimulatedNode node)
    {
        string role = node.Inspect((IToy toy) => toy.Ask("")) ?? "";
        return new("role", role, role == "leader" ? StateRole.Leads : StateRole.Follows);
    }
}
