using System.Collections.Concurrent;
using System.Diagnostics;
using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs a suite's scenario on real processes.</summary>
/// <remarks>
/// <para>The scenario and its cluster are the same as in the simulation. Their world has nodes without the student's code. Its time is
/// real time, each fault of a node is injected into the real server, and a real client carries out each operation.</para>
/// <para>Only wrong answers and failed processes count. A busy machine may delay anything, so the scenario's waits never time out, and
/// other failures make the result inconclusive.</para>
/// </remarks>
/// <param name="deployment">Creates the objects that replace the student's.</param>
/// <param name="servers">The processes.</param>
public sealed class RealRun(Deployment deployment, IRealServers servers) : IStandIns
{
    private static readonly TimeSpan Step = 1.Milliseconds();
    private static readonly State FirstState = new(1, false);

    // The world's thread must not block, so another thread controls the processes.
    private readonly BlockingCollection<Action> _orders = [];
    private readonly ConcurrentQueue<Action> _answers = [];
    private readonly Dictionary<int, State> _states = [];
    private HashSet<(int, int)> _cuts = [];
    private volatile string? _problem;
    private CancellationToken _cancel;

    /// <summary>Runs a scenario to its end.</summary>
    /// <param name="scenario">One of the deployment's scenarios.</param>
    /// <param name="seed">The seed of the scenario's random numbers. The processes behave differently each time.</param>
    /// <returns>The result. It is <see cref="Verdict.Failed"/> only if a client got a wrong answer, or a process failed.</returns>
    public TrialResult Run(Scenario scenario, ulong seed, CancellationToken cancel)
    {
        _cancel = cancel;
        var operating = new Thread(Operate) { IsBackground = true, Name = "operator" };
        operating.Start();
        var result = TrialRunner.Run(scenario, new Subject(this), seed, new TrialOptions { Probing = Probing.Never });
        _orders.CompleteAdding();
        operating.Join();
        return result.Run.Failure is not { } failure || failure.Kind is FailureKind.Safety or FailureKind.Exception
            ? result
            : result with { Verdict = Verdict.Inconclusive, Run = result.Run with { Failure = null, Inconclusive = failure.Reason } };
    }

    /// <summary>Returns the last known state of a server; null while it starts or is down.</summary>
    public ServerStatus? StatusOf(int server) => servers.StatusOf(server);

    /// <summary>Performs an operation with a real client.</summary>
    /// <returns>The operation with its result. The task completes in the world.</returns>
    public Task<Operation> AskAsync(Operation operation)
    {
        var answer = new TaskCompletionSource<Operation>();
        _orders.Add(() => _ = ForwardAsync());
        return answer.Task;

        async Task ForwardAsync()
        {
            try
            {
                var result = await servers.AskAsync(operation).ConfigureAwait(false);
                _answers.Enqueue(() => answer.SetResult(result));
            }
            catch (Exception error)
            {
                _problem ??= error.Message;
            }
        }
    }

    object IStandIns.Create(Type contract, object[] arguments) => deployment.CreateStandIn(contract, arguments, this);

    /// <summary>Starts an activity of the tester that keeps the world's time equal to real time.</summary>
    void IStandIns.Begin(World world) => world.Tester.Start(async () =>
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            await world.Tester.Delay(Step);
            PassOnFaults(world);
            if (world.Now > clock.Elapsed)
                Thread.Sleep(Step);
            while (_answers.TryDequeue(out var answer))
                answer();
            if (servers.Failure is { } failure)
                throw new FailureException(FailureKind.Exception, failure);
            if (_problem is { } problem)
                throw new InconclusiveException(problem);
            if (_cancel.IsCancellationRequested)
                throw new InconclusiveException("the run was cancelled");
        }
    });

    private void PassOnFaults(World world)
    {
        var nodes = world.Nodes.Where(node => node.Address == Deployment.ServerAddress(node.Id)).ToList();
        var changes = nodes.Select(node => (node.Id, Before: _states.GetValueOrDefault(node.Id, FirstState), Now: StateOf(node)))
            .Where(change => change.Before != change.Now)
            .ToList();
        Order(servers.Kill, change => change.Before.IsUp && change.Before.Incarnation != change.Now.Incarnation);
        Order(servers.Start, change => change.Now.IsUp && change.Before.Incarnation != change.Now.Incarnation);
        Order(servers.Pause, change => change.Now.IsPaused);
        Order(servers.Unpause, change => change.Before.IsPaused && change.Now == change.Before with { IsPaused = false });
        foreach (var (id, _, now) in changes)
            _states[id] = now;

        var cuts = nodes.SelectMany(one => nodes.Where(other => one.Id < other.Id && !world.Network.IsConnected(one, other))
            .Select(other => (one.Id, other.Id))).ToHashSet();
        if (cuts.SetEquals(_cuts))
            return;
        _cuts = cuts;
        _orders.Add(() => servers.CutOnly(cuts));

        void Order(Action<IReadOnlyList<int>> order, Func<(int Id, State Before, State Now), bool> isDue)
        {
            int[] due = [.. changes.Where(isDue).Select(change => change.Id)];
            if (due.Length > 0)
                _orders.Add(() => order(due));
        }
    }

    // A server that is down has no incarnation.
    private static State StateOf(SimulatedNode node) => node.IsUp ? new State(node.Incarnation, node.IsPaused) : new State(0, false);

    private void Operate()
    {
        foreach (var order in _orders.GetConsumingEnumerable())
        {
            try
            {
                order();
            }
            catch (Exception error)
            {
                _problem ??= error.Message;
            }
        }
    }

    private readonly record struct State(int Incarnation, bool IsPaused)
    {
        public bool IsUp => Incarnation > 0;
    }
}
