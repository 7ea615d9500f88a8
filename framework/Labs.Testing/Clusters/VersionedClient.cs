using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A client of a key/value service whose keys have versions, as a scenario sees it. The history records each operation, and checks
/// it when it returns.</summary>
/// <remarks>A lab derives its own client, which calls the student's clerk. If the clerk may rely on one call at a time, that
/// client uses <see cref="NodeHandle.OneAtATimeAsync{T}"/>.</remarks>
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
    /// itself created, even if the clerk sent it only once. So a mismatch is as uncertain as a maybe.</remarks>
    protected virtual bool IsMismatchSure => !cluster.HasDuplicates;

    /// <summary>Gets a key.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public abstract Task<TReply> GetAsync(string key);

    /// <summary>Puts a value, once.</summary>
    /// <exception cref="NodeDownException">The client crashed before the operation returned.</exception>
    public abstract Task<TResult> PutAsync(string key, string value, long version);

    /// <summary>Puts a value, and fails the run if the result is not the expected one.</summary>
    public async Task PutsAsync(string key, string value, long version, TResult expected)
    {
        var result = await PutAsync(key, value, version);
        bool isMaybe = answers.OfPut(result) == OperationResult.Maybe;
        string anchor = isMaybe ? "maybe" : "wrong-answer";
        // A real server may answer late even without faults. The clerk then sends the request again, and can't be sure of the result.
        if (!Equals(result, expected) && !(cluster.IsReal && isMaybe))
            throw history.Wrong(
                $"{this} puts \"{value}\" in \"{key}\" with version {version} and is told {result} instead of {expected}", anchor);
    }

    /// <summary>Gets a key, and fails the run if its value or version is not the expected one.</summary>
    public async Task GetsAsync(string key, string value, long version)
    {
        var reply = await GetAsync(key);
        if (answers.OfGet(reply) == (true, value, version))
            return;
        string refusal = history.WrongRefusal(key, answers.OfGet(reply).Version);
        throw history.Wrong($"{this} gets \"{key}\" and is told {ValueText.Of(reply)} instead of \"{value}\" with version {version}{refusal}", "wrong-answer");
    }

    /// <summary>Gets a key, and fails the run if it exists.</summary>
    public async Task FindsNoKeyAsync(string key)
    {
        var reply = await GetAsync(key);
        if (answers.OfGet(reply).IsFound)
            throw history.Wrong($"{this} gets \"{key}\", which no client has put, but is told {ValueText.Of(reply)}", "wrong-answer");
    }

    /// <summary>Gets a key with the student's clerk.</summary>
    /// <param name="get">Calls the clerk on the client's node.</param>
    protected async Task<TReply> GetAsync<TProgram>(string key, Func<TProgram, Task<TReply>> get)
        where TProgram : class
    {
        var operation = history.BeginGet(this, key);
        var calls = ClerkRules.CallsOf(Node);
        var pending = Node.InvokeAsync(get);
        await EndAsync(operation, pending);
        var reply = await pending;
        var (isFound, value, version) = answers.OfGet(reply);
        string status = isFound ? "" : "NoKey, ";
        history.EndGet(operation, isFound, value, version, reply is null ? "" : $"{status}\"{value}\", version {version}");
        history.Clerks?.Check(Node, calls, operation, OperationResult.Ok);
        return reply;
    }

    /// <summary>Puts a value with the student's clerk.</summary>
    /// <param name="version">The version that it replaces.</param>
    /// <param name="put">Calls the clerk on the client's node.</param>
    protected async Task<TResult> PutAsync<TProgram>(string key, string value, long version, Func<TProgram, Task<TResult>> put)
        where TProgram : class
    {
        var operation = history.BeginPut(this, key, value, version);
        var calls = ClerkRules.CallsOf(Node);
        var pending = Node.InvokeAsync(put);
        await EndAsync(operation, pending);
        var result = await pending;
        var outcome = answers.OfPut(result);
        bool isSure = IsMismatchSure && !history.WasDuplicatedDuring(operation);
        history.EndPut(operation, outcome == OperationResult.Version && !isSure ? OperationResult.Maybe : outcome, $"{result}");
        history.Clerks?.Check(Node, calls, operation, outcome);
        return result;
    }

    private async Task EndAsync(ClientOperation operation, Task pending)
    {
        if (cluster.Patience is not null)
            await cluster.AnswerAsync(operation, pending, history);
    }
}
