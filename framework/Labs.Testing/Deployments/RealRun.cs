using System.Collections.Concurrent;
using System.Diagnostics;
using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs a scenario that was written for the simulator against real server processes.</summary>
/// <remarks>
/// <para>The scenario runs unchanged in a simulated world, whose nodes hold only proxies (<i>stand-ins</i>) for the student's objects. A
/// polling loop in that world keeps virtual time in step with real time. The world has a single thread, which must not stall while a
/// process is killed or started. So a <i>control thread</i> does that work. Suppose that a scenario crashes server 0, and then
/// reads:</para>
/// <list type="number">
/// <item>At its next poll, the loop sees that the simulated node is down, and queues a kill. The control thread kills the process.</item>
/// <item>The client's proxy calls <see cref="AskAsync"/>, which queues the read. The control thread hands it to a real client.</item>
/// <item>The answer comes back through a second queue. The loop takes it from there, and the scenario continues.</item>
/// </list>
/// <para>A busy machine may delay anything, so only wrong answers and failed processes fail the run. The scenario's waits never time out,
/// and any other failure makes the result inconclusive.</para>
/// <para>Only the world's thread may touch the world, or complete a task that the scenario awaits. An instance can run only one scenario.
/// Check a change with <c>RealRunTests</c>.</para>
/// </remarks>
/// <param name="deployment">Creates the proxies.</param>
/// <param name="servers">Controls the real processes.</param>
public sealed class RealRun(Deployment deployment, IRealServers servers) : IStandIns
{
    private static readonly TimeSpan PollInterval = 1.Milliseconds();

    // All real servers are already running when the scenario begins.
    private static readonly State InitialState = new(Incarnation: 1, IsPaused: false);

    // Work for the control thread, which does it in order.
    private readonly BlockingCollection<Action> _processActions = [];

    // Work for the world's thread: each action completes the task of an operation that a real client has finished.
    private readonly ConcurrentQueue<Action> _completions = [];

    // The servers' states and the cut links, as last passed on to the control thread. A pair has the lower server number first.
    private readonly Dictionary<int, State> _mirroredStates = [];
    private HashSet<(int, int)> _mirroredCuts = [];

    // The message of the first exception from a call to the real processes. It makes the run inconclusive.
    private volatile string? _controlError;
    private CancellationToken _cancel;

    /// <summary>Runs a scenario to its end.</summary>
    /// <param name="scenario">One of the deployment's scenarios.</param>
    /// <param name="seed">The seed of the scenario's random numbers. The processes behave differently each time.</param>
    /// <returns>The result. It is <see cref="Verdict.Failed"/> only if a client got a wrong answer, or a process failed.</returns>
    public TrialResult Run(Scenario scenario, ulong seed, CancellationToken cancel)
    {
        _cancel = cancel;
        var controlThread = new Thread(RunControlThread) { IsBackground = true, Name = "operator" };
        controlThread.Start();
        // This Subject replaces the submission: the runner calls IStandIns.Begin before the scenario starts, and IStandIns.Create for each
        // object that the scenario asks for. Probes are off, because they inspect the student's objects, which are not in this process.
        var result = TrialRunner.Run(scenario, new Subject(this), seed, new TrialOptions { Probing = Probing.Never });
        _processActions.CompleteAdding();
        controlThread.Join();
        // A Safety failure is a wrong answer, such as a stale read. A slow machine makes answers late, but never makes a correct service
        // give a wrong one. A failed process is reported as an Exception. All other failures may be due to timing.
        return result.Run.Failure is not { } failure || failure.Kind is FailureKind.Safety or FailureKind.Exception
            ? result
            : result with { Verdict = Verdict.Inconclusive, Run = result.Run with { Failure = null, Inconclusive = failure.Reason } };
    }

    /// <summary>Returns the last known state of a server; null while it starts or is down.</summary>
    public ServerStatus? StatusOf(int server) => servers.StatusOf(server);

    /// <summary>Performs an operation with a real client.</summary>
    /// <returns>The operation with its result. The task completes on the world's thread, so a scenario can await it. If the call throws,
    /// the task never completes, and the run ends.</returns>
    public Task<Operation> AskAsync(Operation operation)
    {
        var answer = new TaskCompletionSource<Operation>();
        // Going through the control thread starts the operation after the faults that are already queued. The task is discarded, so that
        // the thread doesn't wait for the answer, which may depend on a later restart.
        _processActions.Add(() => _ = ForwardAsync());
        return answer.Task;

        async Task ForwardAsync()
        {
            try
            {
                var result = await servers.AskAsync(operation).ConfigureAwait(false);
                _completions.Enqueue(() => answer.SetResult(result));
            }
            catch (Exception error)
            {
                _controlError ??= error.Message;
            }
        }
    }

    object IStandIns.Create(Type contract, object[] arguments) => deployment.CreateStandIn(contract, arguments, this);

    /// <summary>Starts the polling loop that connects the simulated world to the real processes. It runs until the trial ends.</summary>
    /// <remarks><c>Tester</c> is the simulated node on which the scenario itself runs. An exception from the loop ends the trial.</remarks>
    void IStandIns.Begin(World world) => world.Tester.Start(async () =>
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            await world.Tester.Delay(PollInterval);
            MirrorFaults(world);
            // A simulated delay takes no real time, so sleep whenever the virtual clock is ahead.
            if (world.Now > clock.Elapsed)
                Thread.Sleep(PollInterval);
            while (_completions.TryDequeue(out var complete))
                complete();
            if (servers.Failure is { } failure)
                throw new FailureException(FailureKind.Exception, failure);
            if (_controlError is { } problem)
                throw new InconclusiveException(problem);
            if (_cancel.IsCancellationRequested)
                throw new InconclusiveException("the run was cancelled");
        }
    });

    // Compares the simulated servers and links with their last mirrored state, and queues the actions that make the real ones match.
    private void MirrorFaults(World world)
    {
        // Only the servers are mirrored, not the clients or coordinators.
        var nodes = world.Nodes.Where(node => node.Address == Deployment.ServerAddress(node.Id)).ToList();
        var changes = nodes.Select(node => (node.Id, Before: _mirroredStates.GetValueOrDefault(node.Id, InitialState), Now: StateOf(node)))
            .Where(change => change.Before != change.Now)
            .ToList();
        // A node that has crashed and restarted since the last poll is still up, but has a new incarnation. It matches both Kill and Start,
        // so the order of these lines matters.
        EnqueueFor(servers.Kill, change => change.Before.IsUp && change.Before.Incarnation != change.Now.Incarnation);
        EnqueueFor(servers.Start, change => change.Now.IsUp && change.Before.Incarnation != change.Now.Incarnation);
        EnqueueFor(servers.Pause, change => change.Now.IsPaused);
        // Resume a server that was paused, and whose only change is that it no longer is. If it has also crashed meanwhile, the paused
        // process is killed above, and there is nothing to resume.
        EnqueueFor(servers.Unpause, change => change.Before.IsPaused && change.Now == change.Before with { IsPaused = false });
        foreach (var (id, _, now) in changes)
            _mirroredStates[id] = now;

        // A link that is cut in only one direction counts as not connected, so the real link is cut in both.
        var cuts = nodes.SelectMany(one => nodes.Where(other => one.Id < other.Id && !world.Network.IsConnected(one, other))
            .Select(other => (one.Id, other.Id))).ToHashSet();
        if (cuts.SetEquals(_mirroredCuts))
            return;
        _mirroredCuts = cuts;
        _processActions.Add(() => servers.CutOnly(cuts));

        void EnqueueFor(Action<IReadOnlyList<int>> action, Func<(int Id, State Before, State Now), bool> isAffected)
        {
            int[] affected = [.. changes.Where(isAffected).Select(change => change.Id)];
            if (affected.Length > 0)
                _processActions.Add(() => action(affected));
        }
    }

    private static State StateOf(SimulatedNode node) =>
        node.IsUp ? new State(node.Incarnation, node.IsPaused) : new State(Incarnation: 0, IsPaused: false);

    private void RunControlThread()
    {
        foreach (var action in _processActions.GetConsumingEnumerable())
        {
            try
            {
                action();
            }
            catch (Exception error)
            {
                _controlError ??= error.Message;
            }
        }
    }

    // Incarnation counts the starts of a node: 1 at first, and one more after each restart. Here it is 0 while the node is down.
    private readonly record struct State(int Incarnation, bool IsPaused)
    {
        public bool IsUp => Incarnation > 0;
    }
}
