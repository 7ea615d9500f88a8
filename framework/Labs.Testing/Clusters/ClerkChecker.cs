using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Catches a key/value client library (a <i>clerk</i>) that makes up an answer, or that says "maybe" when it must know.</summary>
/// <remarks>
/// <para>A put names the version that it replaces, and is refused if the key has another version. A missing key has version 0. The result
/// Maybe exists for this case:</para>
/// <code>
/// 1. The clerk sends a put with version 3. The server executes it, so the key has version 4. The reply is lost.
/// 2. The clerk resends the put. The server refuses it with a version mismatch (OperationResult.Version).
/// 3. The clerk can't tell whether its own first request or another client created version 4, so it returns Maybe.
/// </code>
/// <para>Linearizability alone would let a clerk return Maybe for every put. So this class counts the client's messages during each
/// operation, and looks for proof that these steps can't have happened. The key's true version is hidden in the servers, so the proofs use
/// a lower bound, the <i>known version</i>: the highest that any client's results had revealed when the operation began.</para>
/// <para>Each check must hold under any faults, and needs a case in <c>SharedCheckTests</c>. If a client's operations overlap, the counts
/// include the messages of the other operations. That can hide a bug, but can't fail a correct clerk.</para>
/// </remarks>
internal sealed class ClerkChecker(VersionedHistory history)
{
    // A put that returns Maybe within this time must have sent two requests. In a slower put, the clerk may have decided to resend just as
    // the reply came, so a single request proves nothing. Don't exceed the shortest wait before a resend that a lab allows (10 ms in
    // kv-server).
    private static readonly TimeSpan PromptReturnMax = TimeSpan.FromMilliseconds(10);

    // The puts whose Maybe was plausible when they returned, but which a later result can still disprove; see CheckLaterResult.
    private readonly List<ClientOperation> _disprovableMaybes = [];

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
            CheckLaterResult(operation);
    }

    // Maybe requires a resent request that was refused with a version mismatch. Each check looks for proof that there was none.
    private void CheckMaybe(ClientOperation put, long sent, long delivered)
    {
        if (sent < 2 && put.Returned - put.Called < PromptReturnMax)
            throw Unsafe(put, "but the clerk has sent only one request, so it knows the result", "maybe");
        // A put on a missing key gets NoKey, and not a mismatch. So some put must have been able to create the key, which takes version 0.
        var possiblePuts = history.Operations
            .Where(other => other.Kind == OperationKind.Put && other.Key == put.Key && !other.IsRefused).ToList();
        if (!possiblePuts.Exists(other => other.Version == 0))
            throw Unsafe(put, "but the key doesn't exist, so no request of this put was executed", "maybe");
        // A put with version 7 on a key known at version 3 may have been refused as too high. The key need not have changed at all, so
        // neither the check below nor a later result can disprove this Maybe.
        if (put.Version > put.VersionKnownAtCall)
            return;
        // The key had reached the put's version, so a refusal means that something moved the key past that version. This was either an
        // earlier request of this put (perhaps a copy that the network made), or another put with the same version.
        bool mayHaveArrivedTwice = delivered >= 2 || history.WasDuplicatedDuring(put);
        if (!mayHaveArrivedTwice && !possiblePuts.Exists(other => other != put && other.Version == put.Version))
            throw Unsafe(put, "but only one of its requests has arrived, and the key still had this version", "maybe");
        _disprovableMaybes.Add(put);
    }

    // If a put with version 3 has returned Maybe on a key known at version 3, the key has reached at least version 4. So an operation that
    // begins afterwards must not find version 3 or lower. later.Version is the version that a get read, or that a put replaced.
    private void CheckLaterResult(ClientOperation later)
    {
        if (_disprovableMaybes.Find(put => put.Key == later.Key && put.Returned < later.Called && put.Version >= later.Version)
            is not { } maybe)
            return;
        history.Events.Mention(later);
        throw Unsafe(maybe, $"but the key kept this version, so none of its requests can have been refused: later, {later} and is told {later.ResultText}", "maybe");
    }

    // Ends the trial with a safety failure, and returns an exception to stop the scenario too. The lab maps checkId to one of its rules.
    private FailureException Unsafe(ClientOperation operation, string why, string checkId) =>
        history.Unsafe($"{operation} and is told {operation.ResultText}, {why}", checkId, operation);

    /// <summary>Running totals of a client's requests: sent, delivered to a server (including duplicates), and answered.</summary>
    internal readonly record struct CallCounts(long Sent, long Delivered, long Answered);
}
