using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks that a clerk, the student's client library for a key/value service with versions, claims neither more nor less than it
/// can know from its messages.</summary>
/// <remarks>
/// <para>A missing key has version 0. A put names the version that it replaces, and creates the next one. If the key has another version,
/// the put is refused with the result <see cref="OperationResult.Version"/>. A clerk that has resent a put can't tell whether its own first
/// request caused such a refusal, so it returns Maybe. Linearizability alone would let a clerk return Maybe for every put, so this class
/// also counts the messages of the client during each operation.</para>
/// <para>The key's true version is hidden in the servers. The checks use a lower bound, <see cref="ClientOperation.VersionKnownAtCall"/>:
/// the highest version that any client's results had revealed when the operation began.</para>
/// <para>Each check must hold under any faults. If a client's operations overlap, the counts include the messages of the other operations.
/// That can hide a bug, but can't fail a correct clerk.</para>
/// </remarks>
internal sealed class ClerkChecker(VersionedHistory history)
{
    // A put that returns Maybe within this time must have sent two requests. In a slower put, the clerk may have decided to resend just as
    // the reply came, so a single request proves nothing. Keep this below the time after which a correct clerk may resend.
    private static readonly TimeSpan PromptReturnMax = TimeSpan.FromMilliseconds(10);

    // The puts that returned Maybe, and whose version was not ahead of the key's known version. CheckAfterMaybes can still prove them
    // wrong.
    private readonly List<ClientOperation> _maybePuts = [];

    /// <summary>Runs a get or a put, and checks its result.</summary>
    /// <param name="run">Performs the operation, and returns what the clerk reported for a put. It must add the operation to the history
    /// before its first wait, because the history's newest entry is taken to be that operation.</param>
    public async Task RunAndCheckAsync(NodeHandle client, Func<Task<OperationResult>> run)
    {
        var before = CallsOf(client.Node);
        var pending = run();
        var operation = history.Operations[^1];
        Check(client.Node, before, operation, await pending);
    }

    public static CallCounts CallsOf(SimulatedNode node) => new(node.CallsSent, node.CallsDelivered, node.CallsAnswered);

    /// <summary>Checks an operation that has just returned.</summary>
    /// <param name="before">The result of <see cref="CallsOf"/> from just before the operation began.</param>
    /// <param name="result">What the clerk reported for a put. The history may have recorded a less certain result.</param>
    public void Check(SimulatedNode node, CallCounts before, ClientOperation operation, OperationResult result)
    {
        // A clerk may refuse a put with an outdated version from memory. Every other result needs a reply from a server.
        bool needsNoReply = result == OperationResult.Version && operation.Version < operation.VersionKnownAtCall;
        if (node.CallsAnswered == before.Answered && !needsNoReply)
            throw Unsafe(operation, "but no reply has reached the client since the call", "answer-from-nowhere");
        if (result == OperationResult.Maybe)
            CheckMaybe(operation, node.CallsSent - before.Sent, node.CallsDelivered - before.Delivered);
        else if (operation.Kind == OperationKind.Get || result == OperationResult.Ok)
            CheckAfterMaybes(operation);
    }

    // Maybe is right only if the clerk resent the put, and the server refused that request because the key had another version. For
    // example, the first request succeeds, its reply is lost, and the second request is refused. Each check here looks for one kind of
    // proof that this can't have happened.
    private void CheckMaybe(ClientOperation put, long sent, long delivered)
    {
        if (sent < 2 && put.Returned - put.Called < PromptReturnMax)
            throw Unsafe(put, "but the clerk has sent only one request, so it knows the result", "maybe");
        // A missing key can't cause a version mismatch. So among the puts that may have been executed, one must have had version 0, which
        // creates the key.
        var possiblePuts = history.Operations
            .Where(other => other.Kind == OperationKind.Put && other.Key == put.Key && !other.IsRefused).ToList();
        if (!possiblePuts.Exists(other => other.Version == 0))
            throw Unsafe(put, "but the key doesn't exist, so no request of this put was executed", "maybe");
        // If the put's version was ahead of the key's known version, the server may have refused it as too high. Nothing disproves that.
        if (put.Version > put.VersionKnownAtCall)
            return;
        // The key had reached the put's version, so a refusal means that something moved the key past that version. This was either an
        // earlier request of this put (perhaps a copy that the network made), or another put with the same version.
        bool mayHaveArrivedTwice = delivered >= 2 || history.WasDuplicatedDuring(put);
        if (!mayHaveArrivedTwice && !possiblePuts.Exists(other => other != put && other.Version == put.Version))
            throw Unsafe(put, "but only one of its requests has arrived, and the key still had this version", "maybe");
        _maybePuts.Add(put);
    }

    // Maybe implies that the key had moved past the put's version, no matter which put moved it. So an operation that begins afterwards
    // must not find the key at that version or an older one. later.Version is the version that a get read, or that a put replaced.
    private void CheckAfterMaybes(ClientOperation later)
    {
        if (_maybePuts.Find(put => put.Key == later.Key && put.Returned < later.Called && put.Version >= later.Version) is { } maybe)
            throw Unsafe(maybe, $"but the key kept this version, so none of its requests can have been refused: later, {later} and is told {later.ResultText}", "maybe");
    }

    // Ends the trial with a safety failure, and returns an exception to stop the scenario too. The lab maps checkId to one of its rules.
    private FailureException Unsafe(ClientOperation operation, string why, string checkId) =>
        history.Unsafe($"{operation} and is told {operation.ResultText}, {why}", checkId, operation);

    /// <summary>Running totals of a client's requests: sent, delivered to a server (including duplicates), and answered.</summary>
    internal readonly record struct CallCounts(long Sent, long Delivered, long Answered);
}
