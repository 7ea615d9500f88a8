using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks that a clerk claims neither more nor less than it can know, under any faults.</summary>
/// <remarks>Linearizability alone allows a clerk to return Maybe for every put. These rules also count the client's messages. If its
/// operations overlap, the counts include those of the others, which can only hide a bug.</remarks>
internal sealed class ClerkRules(VersionedHistory history)
{
    // After a longer wait, a clerk may have decided to send again just as the reply came.
    private static readonly TimeSpan PromptReturnMax = TimeSpan.FromMilliseconds(10);

    private readonly List<ClientOperation> _maybes = [];

    /// <summary>Runs an operation, and checks its result.</summary>
    /// <param name="run">Adds the operation to the history before its first wait, and returns what the clerk has said about a put.</param>
    public async Task WatchAsync(NodeHandle client, Func<Task<OperationResult>> run)
    {
        var before = CallsOf(client.Node);
        var pending = run();
        var operation = history.Operations[^1];
        Check(client.Node, before, operation, await pending);
    }

    public static CallCounts CallsOf(SimulatedNode node) => new(node.CallsSent, node.CallsDelivered, node.CallsAnswered);

    /// <summary>Checks an operation that has just returned, given the client's calls before it began.</summary>
    public void Check(SimulatedNode node, CallCounts before, ClientOperation operation, OperationResult result)
    {
        // A clerk may remember that a version is outdated.
        bool needsNoReply = result == OperationResult.Version && operation.Version < operation.VersionKnownAtCall;
        if (node.CallsAnswered == before.Answered && !needsNoReply)
            throw Unsafe(operation, "but no reply has reached the client since the call", "answer-from-nowhere");
        if (result == OperationResult.Maybe)
            CheckMaybe(operation, node.CallsSent - before.Sent, node.CallsDelivered - before.Delivered);
        else if (operation.Kind == OperationKind.Get || result == OperationResult.Ok)
            CheckAfterMaybes(operation);
    }

    // Maybe is right only if the clerk has sent a put again, and the server has refused that request because the key had another version.
    // For example, the first request succeeds, its reply is lost, and the second is refused. Each step here rules that out in one way.
    private void CheckMaybe(ClientOperation put, long sent, long delivered)
    {
        if (sent < 2 && put.Returned - put.Called < PromptReturnMax)
            throw Unsafe(put, "but the clerk has sent only one request, so it knows the result", "maybe");
        var puts = history.Operations.Where(other => other.Kind == OperationKind.Put && other.Key == put.Key && !other.IsRefused).ToList();
        if (!puts.Exists(other => other.Version == 0))
            throw Unsafe(put, "but the key doesn't exist, so no request of this put was executed", "maybe");
        // The remaining checks need a key that had reached the put's version at the call. Otherwise, it may have been refused as too high.
        if (put.Version > put.VersionKnownAtCall)
            return;
        bool mayHaveArrivedTwice = delivered >= 2 || history.WasDuplicatedDuring(put);
        if (!mayHaveArrivedTwice && !puts.Exists(other => other != put && other.Version == put.Version))
            throw Unsafe(put, "but only one of its requests has arrived, and the key still had this version", "maybe");
        _maybes.Add(put);
    }

    // Maybe says that a request has found a later version, whichever put has made it.
    private void CheckAfterMaybes(ClientOperation later)
    {
        if (_maybes.Find(put => put.Key == later.Key && put.Returned < later.Called && put.Version >= later.Version) is { } maybe)
            throw Unsafe(maybe, $"but the key kept this version, so none of its requests can have been refused: later, {later} and is told {later.ResultText}", "maybe");
    }

    private FailureException Unsafe(ClientOperation operation, string why, string checkId) =>
        history.Unsafe($"{operation} and is told {operation.ResultText}, {why}", checkId, operation);

    /// <summary>How many calls a client has sent, how many have reached their target, and how many were answered.</summary>
    internal readonly record struct CallCounts(long Sent, long Delivered, long Answered);
}
