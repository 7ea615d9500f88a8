using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A scenario's handle on a client of a key/value service whose keys have versions: it calls the student's clerk (client library),
/// and has the history record and check each result.</summary>
/// <remarks>
/// <para>A put is a compare-and-set: it names the version that it replaces, and is refused if the key has another version. A clerk that
/// can't know whether its put was executed returns Maybe.</para>
/// <para>A lab derives its own client, which implements the abstract methods by passing a call of its clerk to the protected overloads. If
/// the clerk may rely on one call at a time, the lab wraps these calls in <see cref="NodeHandle.OneAtATimeAsync{T}"/>.</para>
/// </remarks>
/// <param name="cluster">The cluster that it belongs to; its <see cref="Cluster.Patience"/> limits each operation.</param>
/// <typeparam name="TReply">The type that the lab's clerk returns from a get.</typeparam>
/// <typeparam name="TResult">The type that the lab's clerk returns from a put.</typeparam>
public abstract class VersionedClient<TReply, TResult>(
    SimulatedNode node, Cluster cluster, VersionedHistory history, VersionedAnswers<TReply, TResult> answers)
    : NodeHandle(node, $"client {node.Id}")
{
    internal VersionedAnswers<TReply, TResult> Answers => answers;

    /// <summary>Whether a put that returns a version mismatch was certainly not executed.</summary>
    /// <remarks>If requests may be delivered twice, the reply to the second copy may come first. It then reports the version that the put
    /// itself created, even if the clerk sent it only once. So the history records such a mismatch as Maybe.</remarks>
    protected virtual bool IsMismatchSure => !cluster.HasDuplicates;

    /// <summary>Gets a key.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public abstract Task<TReply> GetAsync(string key);

    /// <summary>Puts a value if the key has the given version. It doesn't try again if the put is refused.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public abstract Task<TResult> PutAsync(string key, string value, long version);

    /// <summary>Puts a value, and fails the run if the result is not the expected one.</summary>
    public async Task PutsAsync(string key, string value, long version, TResult expected)
    {
        var result = await PutAsync(key, value, version);
        bool isMaybe = answers.OfPut(result) == OperationResult.Maybe;
        string checkId = isMaybe ? "maybe" : "wrong-answer";
        // A real server may answer late even without faults. The clerk then sends the request again, and can't be sure of the result.
        if (!Equals(result, expected) && !(cluster.IsReal && isMaybe))
            throw history.WrongAnswerFailure(
                $"{this} puts \"{value}\" in \"{key}\" with version {version} and is told {result} instead of {expected}", checkId);
    }

    /// <summary>Gets a key, and fails the run if its value or version is not the expected one.</summary>
    public async Task GetsAsync(string key, string value, long version)
    {
        var reply = await GetAsync(key);
        if (answers.OfGet(reply) == (true, value, version))
            return;
        // The version may be too low because an earlier put was wrongly refused. If so, the message names that put.
        string refusal = history.WrongRefusal(key, answers.OfGet(reply).Version);
        throw history.WrongAnswerFailure($"{this} gets \"{key}\" and is told {ValueText.Of(reply)} instead of \"{value}\" with version {version}{refusal}", "wrong-answer");
    }

    /// <summary>Gets a key, and fails the run if it exists.</summary>
    public async Task FindsNoKeyAsync(string key)
    {
        var reply = await GetAsync(key);
        if (answers.OfGet(reply).IsFound)
            throw history.WrongAnswerFailure($"{this} gets \"{key}\", which no client has put, but is told {ValueText.Of(reply)}",
                "wrong-answer");
    }

    /// <summary>Gets a key with the student's clerk, and records and checks the result.</summary>
    /// <param name="get">Calls the clerk on the client's node.</param>
    protected async Task<TReply> GetAsync<TProgram>(string key, Func<TProgram, Task<TReply>> get)
        where TProgram : class
    {
        var operation = history.BeginGet(this, key);
        var callsBefore = ClerkChecker.CallsOf(Node);
        var pending = Node.InvokeAsync(get);
        await EnforceTimeLimitAsync(operation, pending);
        var reply = await pending;
        var (isFound, value, version) = answers.OfGet(reply);
        string status = isFound ? "" : "NoKey, ";
        // An empty text tells the history that the clerk has returned null instead of a reply.
        history.EndGet(operation, isFound, value, version, reply is null ? "" : $"{status}\"{value}\", version {version}");
        history.ClerkChecker?.Check(Node, callsBefore, operation, OperationResult.Ok);
        return reply;
    }

    /// <summary>Puts a value with the student's clerk, and records and checks the result.</summary>
    /// <param name="version">The version that it replaces.</param>
    /// <param name="put">Calls the clerk on the client's node.</param>
    protected async Task<TResult> PutAsync<TProgram>(string key, string value, long version, Func<TProgram, Task<TResult>> put)
        where TProgram : class
    {
        var operation = history.BeginPut(this, key, value, version);
        var callsBefore = ClerkChecker.CallsOf(Node);
        var pending = Node.InvokeAsync(put);
        await EnforceTimeLimitAsync(operation, pending);
        var result = await pending;
        var outcome = answers.OfPut(result);
        // The history gets the result that is certain, which is Maybe for a mismatch that a duplicate may have caused. The check of the
        // clerk and the scenario get what the clerk itself has reported.
        bool isSure = IsMismatchSure && !history.WasDuplicatedDuring(operation);
        history.EndPut(operation, outcome == OperationResult.Version && !isSure ? OperationResult.Maybe : outcome, $"{result}");
        history.ClerkChecker?.Check(Node, callsBefore, operation, outcome);
        return result;
    }

    private async Task EnforceTimeLimitAsync(ClientOperation operation, Task pending)
    {
        if (cluster.Patience is not null)
            await cluster.AwaitAnswerAsync(operation, pending, history);
    }
}
