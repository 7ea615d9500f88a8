using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a scenario get and put keys through the student's client library (the <i>clerk</i>), and checks every result.</summary>
/// <remarks>
/// <para>Keys have versions, and a put is a compare-and-set: it names the version that it replaces. If the key has another version, the put
/// is refused with a <i>mismatch</i>, <see cref="OperationResult.Version"/>. A clerk that can't know whether its put was executed returns
/// Maybe.</para>
/// <para>The methods whose names read as a statement (the client <c>Gets</c>, <c>Puts</c>, <c>FindsNoKey</c>) are assertions.
/// <c>GetAsync</c> and <c>PutAsync</c> return the result instead. For example, <c>client.GetsAsync("k", "a", 1)</c> runs like this:</para>
/// <list type="number">
/// <item>It calls the lab's override of <c>GetAsync</c>, which passes a call of the lab's clerk to the protected overload. If the clerk may
/// rely on one call at a time, the override wraps this in <see cref="NodeHandle.OneAtATimeAsync{T}"/>.</item>
/// <item>That overload records the call, and runs the clerk on the client's node.</item>
/// <item>The history compares the result with the results of all clients.</item>
/// <item>The optional <c>ClerkChecker</c> compares it with this client's messages: an answer needs a reply, and Maybe needs a
/// resend.</item>
/// <item><c>GetsAsync</c> compares it with the expected value "a" and version 1.</item>
/// </list>
/// <para>Don't add or move an await: each one that has to wait is an event of the simulation, so stored seeds would give other trials.
/// After a change, run <c>SharedCheckTests</c>.</para>
/// </remarks>
/// <param name="cluster">The cluster that it belongs to; its <see cref="Cluster.Patience"/> limits each operation.</param>
/// <param name="answers">Converts the lab's result types into the framework's.</param>
/// <typeparam name="TReply">The type that the lab's clerk returns from a get.</typeparam>
/// <typeparam name="TResult">The type that the lab's clerk returns from a put.</typeparam>
public abstract class VersionedClient<TReply, TResult>(
    SimulatedNode node, Cluster cluster, VersionedHistory history, VersionedAnswers<TReply, TResult> answers)
    : NodeHandle(node, $"client {node.Id}")
{
    internal VersionedAnswers<TReply, TResult> Answers => answers;

    /// <summary>Whether a put that returns a version mismatch was certainly not executed.</summary>
    /// <remarks>If the network duplicates a request, the first copy can succeed and the second be refused. The refusal may reach the clerk
    /// first, so even a clerk that sent the put only once can report a mismatch. The history then records Maybe instead.</remarks>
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
        // The id selects the lab's rule that the failure names.
        string checkId = isMaybe ? "maybe" : "wrong-answer";
        // A scenario without faults expects a definite result. But real processes on a busy machine can answer so late that a correct clerk
        // resends the put and returns Maybe. So Maybe is always accepted from them.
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
        // The version may be too low because an earlier put was wrongly refused. WrongRefusal describes that put, or returns "".
        string refusal = history.WrongRefusal(key, answers.OfGet(reply).Version);
        throw history.WrongAnswerFailure(
            $"{this} gets \"{key}\" and is told {ValueText.Of(reply)} instead of \"{value}\" with version {version}{refusal}",
            "wrong-answer");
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
    /// <typeparam name="TProgram">The type of the student's object on this node, which is the lab's interface for clerks.</typeparam>
    protected async Task<TReply> GetAsync<TProgram>(string key, Func<TProgram, Task<TReply>> get)
        where TProgram : class
    {
        var operation = history.BeginGet(this, key);
        var messageCountsBefore = ClerkChecker.CallsOf(Node);
        var pending = Node.InvokeAsync(get);
        await EnforceTimeLimitAsync(operation, pending);
        var reply = await pending;
        var (isFound, value, version) = answers.OfGet(reply);
        string status = isFound ? "" : "NoKey, ";
        // The last argument is the reply as messages quote it. A null reply has no text, and EndGet then reports the reply as missing.
        history.EndGet(operation, isFound, value, version, reply is null ? "" : $"{status}\"{value}\", version {version}");
        // The last argument is the outcome of a put. A get always passes Ok, even if the key is missing.
        history.ClerkChecker?.Check(Node, messageCountsBefore, operation, OperationResult.Ok);
        return reply;
    }

    /// <summary>Puts a value with the student's clerk, and records and checks the result.</summary>
    /// <param name="version">The version that it replaces.</param>
    /// <param name="put">Calls the clerk on the client's node.</param>
    /// <typeparam name="TProgram">The lab's interface for clerks.</typeparam>
    protected async Task<TResult> PutAsync<TProgram>(string key, string value, long version, Func<TProgram, Task<TResult>> put)
        where TProgram : class
    {
        var operation = history.BeginPut(this, key, value, version);
        var messageCountsBefore = ClerkChecker.CallsOf(Node);
        var pending = Node.InvokeAsync(put);
        await EnforceTimeLimitAsync(operation, pending);
        var result = await pending;
        var outcome = answers.OfPut(result);
        // Record a mismatch as Maybe if a duplicate may have caused it. Duplicates come from the network's settings (IsMismatchSure), or
        // are injected one by one (WasDuplicatedDuring). ClerkChecker and the scenario still get the clerk's own result.
        bool isSure = IsMismatchSure && !history.WasDuplicatedDuring(operation);
        history.EndPut(operation, outcome == OperationResult.Version && !isSure ? OperationResult.Maybe : outcome, $"{result}");
        history.ClerkChecker?.Check(Node, messageCountsBefore, operation, outcome);
        return result;
    }

    // Without a limit (Patience is null), this returns at once, so the caller must still await the operation.
    private async Task EnforceTimeLimitAsync(ClientOperation operation, Task pending)
    {
        if (cluster.Patience is not null)
            await cluster.AwaitAnswerAsync(operation, pending, history);
    }
}
