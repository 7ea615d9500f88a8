using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Keeps clients sending operations in the background, while the scenario injects faults.</summary>
/// <remarks>A lab derives its own workload and defines <see cref="StepAsync"/>, which each client repeats until the workload is stopped. A
/// client that crashes continues with a new step when it is up again. Each client has its own random numbers, so the timing of one client
/// doesn't change the choices of another.</remarks>
/// <typeparam name="TClient">The lab's handle on a client.</typeparam>
public abstract class Workload<TClient>(Cluster cluster)
    where TClient : NodeHandle
{
    private readonly List<Task> _loops = [];

    /// <summary>The number of operations that have returned. The derived class counts them.</summary>
    public int Done { get; protected set; }

    /// <summary>Whether the clients were stopped, so that they begin no more operations.</summary>
    protected bool IsOver { get; private set; }

    /// <summary>The number of clients that were started.</summary>
    protected int Started => _loops.Count;

    /// <summary>Starts the workload of these clients.</summary>
    public void Start(params IEnumerable<TClient> clients)
    {
        foreach (var client in clients)
        {
            var random = RandomOf(client);
            // RunAsync runs the loop in parallel with the scenario, and fails the trial at once if the loop throws.
            _loops.Add(cluster.RunAsync(() => LoopAsync(client, random)));
        }
    }

    /// <summary>Stops all clients.</summary>
    /// <returns>A task that completes when the pending operations have ended. It doesn't wait for a client that is down.</returns>
    public Task StopAsync()
    {
        IsOver = true;
        return Task.WhenAll(_loops);
    }

    /// <summary>Returns the random numbers for a client's steps.</summary>
    protected virtual Random RandomOf(TClient client) => cluster.World.RandomFor("workload", client.Id);

    /// <summary>Does one step: some operations of a client, and the pauses between them.</summary>
    protected abstract Task StepAsync(TClient client, Random random);

    /// <summary>Pauses after each step, even one that a crash has interrupted. By default, there is no pause.</summary>
    protected virtual Task PauseAsync(Random random) => Task.CompletedTask;

    /// <summary>Whether a client should do an operation. Ask before each operation.</summary>
    /// <remarks>It is true, except while a failed trial is being <i>shrunk</i>: rerun without some operations, to find those that the
    /// failure needs.</remarks>
    /// <param name="what">The operation, as in <c>gets "k"</c>.</param>
    /// <param name="isNeeded">Whether the scenario's checks rely on the operation. If shrinking leaves out a needed operation, a failed
    /// check of the scenario only makes the run inconclusive.</param>
    protected bool ShouldInclude(TClient client, string what, bool isNeeded = true)
    {
        ArgumentNullException.ThrowIfNull(client);
        return cluster.World.ShouldInclude(client.Node.Address, () => $"{client} {what}", isNeeded);
    }

    /// <summary>Repeats a client's steps until the workload is stopped.</summary>
    protected virtual async Task LoopAsync(TClient client, Random random)
    {
        while (!IsOver)
        {
            try
            {
                await StepAsync(client, random);
            }
            catch (NodeDownException)
            {
                // The client has crashed. Restarting it is up to the scenario.
                while (!client.IsUp && !IsOver)
                    await cluster.PassAsync(10.Milliseconds());
            }

            await PauseAsync(random);
        }
    }
}
