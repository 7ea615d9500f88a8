using System.Runtime.CompilerServices;
using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A scenario's handle on a client of a key/value service: it calls the student's clerk (client library), and records each
/// operation in the history that is checked for linearizability.</summary>
/// <remarks>The clerk gets one operation at a time. If a scenario calls a busy client, the operation waits for the earlier ones, and
/// neither its entry in the history nor its time limit begins until then.</remarks>
/// <param name="node">The client's node, whose program is a <see cref="KvClerk"/>.</param>
/// <param name="cluster">The cluster that it belongs to; its <see cref="Cluster.Patience"/> limits each operation.</param>
/// <param name="servers">All servers of the service.</param>
public sealed class KvClient(SimulatedNode node, Cluster cluster, ClientHistory history, IEnumerable<SimulatedNode> servers)
    : NodeHandle(node, $"client {node.Id}")
{
    /// <summary>Gets a key.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public Task<string> GetAsync(string key) => EnqueueAsync(OperationKind.Get, key, null, clerk => clerk.GetAsync(key));

    /// <summary>Puts a value.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public Task PutAsync(string key, string value) =>
        EnqueueAsync(OperationKind.Put, key, value, clerk => WithValueAsync(clerk.PutAsync(key, value), value));

    /// <summary>Appends to a value.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public Task AppendAsync(string key, string text) =>
        EnqueueAsync(OperationKind.Append, key, text, clerk => WithValueAsync(clerk.AppendAsync(key, text), text));

    /// <summary>Gets a key, and fails the run if its value is not the expected one.</summary>
    /// <param name="anchor">The id of the check, which selects the requirement in the lab's README that the failure names.</param>
    public async Task GetsAsync(string key, string expected, string anchor = "wrong-answer")
    {
        string value = await GetAsync(key);
        if (value != expected)
            throw history.WrongAnswerFailure($"{this} gets \"{key}\" and is told {TraceText.Difference(value, expected)}", anchor);
    }

    /// <summary>Connects the client with these servers, and cuts it off from the other servers, in both directions.</summary>
    public void ReachOnly(params IEnumerable<SimulatedNode> reached) => ReachOnly(reached, servers);

    /// <inheritdoc cref="ReachOnly(IEnumerable{SimulatedNode})"/>
    /// <remarks>The priority keeps a call without arguments from being ambiguous.</remarks>
    [OverloadResolutionPriority(1)]
    public void ReachOnly(params IEnumerable<NodeHandle> reached) => ReachOnly(reached.Select(server => server.Node), servers);

    // Gives a write the same signature as a get, so that all operations can share the code below.
    private static async Task<string> WithValueAsync(Task operation, string value)
    {
        await operation;
        return value;
    }

    private Task<string> EnqueueAsync(OperationKind kind, string key, string? value, Func<KvClerk, Task<string>> call) =>
        OneAtATimeAsync(() => RunAndRecordAsync(kind, key, value, call));

    private async Task<string> RunAndRecordAsync(OperationKind kind, string key, string? value, Func<KvClerk, Task<string>> call)
    {
        var operation = history.Begin(this, kind, key, value);
        var pending = Node.InvokeAsync(call);
        // AwaitAnswerAsync fails the trial if the operation takes too long. A null Patience means that there is no time limit.
        if (cluster.Patience is not null)
            await cluster.AwaitAnswerAsync(operation, pending, history);
        // End also fails the trial if a get has returned null.
        return history.End(operation, await pending);
    }
}
