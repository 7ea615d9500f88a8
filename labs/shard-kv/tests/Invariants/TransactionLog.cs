using System.Globalization;
using Labs.Checking.Transactions;
using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Runs and records the clients' reads and writes, and checks that they could have happened one at a time, each between its call
/// and its return (strict serializability).</summary>
/// <remarks>
/// <para>As in the list-append workload of Jepsen's Elle, each key holds a list of numbers, and no number is appended twice. So each read
/// reveals which writes came before it. For example, a transaction appends 4 to key a and 5 to key b. A client reads "1 4" in a, and
/// afterwards "2" in b. The first read follows the transaction and the second precedes it, so <see cref="Check"/> fails the trial.</para>
/// <para>The check also runs if the trial ends early, so the history must be valid at every moment. A write is therefore recorded as
/// <i>unconfirmed</i> before it is sent, and that entry is replaced or removed once the outcome is certain.</para>
/// <para>The cluster's own history can't represent transactions, so use the get and the put that bypass it: <c>LookAsync</c> and
/// <c>PutUnrecordedAsync</c>. Take times from <c>NextMoment</c>, which never repeats a value; with <c>Now</c>, consecutive operations could
/// look concurrent.</para>
/// </remarks>
internal sealed class TransactionLog
{
    private readonly ShardCluster _cluster;

    // The history to check. A single read or append counts as a transaction with one step.
    private readonly List<Transaction> _transactions = [];

    // The next three tables never affect the verdict. A traced run (IsLogging) fills them, so that its report can point at the operations
    // that conflict. Began and Ended number the trace events of a call and its return; Ended is 0 for an unconfirmed write.
    // 1. When a call returns, RunAsync leaves its events in _lastEventsOfClient.
    // 2. Add then files them in _eventsOfTransaction. This works because a client runs one operation at a time.
    // 3. If the check fails, MarkInTrace looks up the events of each transaction involved.
    private readonly Dictionary<Client, (int Began, int Ended)> _lastEventsOfClient = [];
    private readonly Dictionary<Transaction, (Client Client, int Began, int Ended)> _eventsOfTransaction =
        new(ReferenceEqualityComparer.Instance);

    // For each appended number, the text of the whole list that was put with it.
    private readonly Dictionary<long, string> _listTexts = [];

    private long _lastNumber;

    public TransactionLog(ShardCluster cluster)
    {
        _cluster = cluster;
        _cluster.World.AtAnyEnd(Check);
    }

    /// <summary>The number of calls of <c>TransactAsync</c> that have succeeded.</summary>
    public int Committed { get; private set; }

    /// <summary>Reads a single list.</summary>
    public async Task<ListRead> ReadAsync(Client client, string key)
    {
        var called = _cluster.World.NextMoment();
        var reply = await RunAsync(client, $"reads \"{key}\"", key, () => client.LookAsync(key));
        var list = Parse(client, key, reply.Value);
        Add(client, [ListStep.Read(key, list)], called);
        return new ListRead(key, list, reply.Version);
    }

    /// <summary>Reads lists one after the other.</summary>
    public async Task<IReadOnlyList<ListRead>> ReadAsync(Client client, IReadOnlyList<string> keys)
    {
        var reads = new List<ListRead>();
        foreach (var key in keys)
            reads.Add(await ReadAsync(client, key));
        return reads;
    }

    /// <summary>Appends a number to a single list with a put, if the list hasn't changed since it was read.</summary>
    public async Task AppendAsync(Client client, ListRead read)
    {
        var (key, list, version) = read;
        var (called, value) = (_cluster.World.NextMoment(), ++_lastNumber);
        ListStep[] steps = [ListStep.Append(key, value)];
        string text = TextAfterAppend(list, value);
        var unconfirmed = AddUnconfirmed(client, steps, called);
        var result = await RunAsync(
            client, $"appends {value} to \"{key}\"", key, () => client.PutUnrecordedAsync(key, text, version), unconfirmed);
        // NoKey can't be right: either the key has had this version and so exists, or the version is 0, which creates the key.
        Rules.RightAnswer.Check(result != PutResult.NoKey, $"{client} puts \"{key}\" with version {version}, which was read, and is told NoKey");
        // The outcome is certain after Ok. It is also certain after a refusal, unless the network duplicates requests, in which case
        // another copy may have been executed. Maybe means that the client itself doesn't know the outcome.
        if (result == PutResult.Ok || (result != PutResult.Maybe && !_cluster.HasDuplicates))
            _transactions.Remove(unconfirmed);
        if (result == PutResult.Ok)
            Add(client, steps, called);
        if (result == PutResult.VersionMismatch)
            await CheckRefusalAsync(client, key, version);
    }

    /// <summary>Reads lists, and then appends a number to some of them in one transaction, if no list has changed since.</summary>
    /// <returns>Whether the appends were done.</returns>
    public async Task<bool> TransactAsync(Client client, IReadOnlyList<string> keys, Func<string, bool> isAppended) =>
        await TransactAsync(client, await ReadAsync(client, keys), isAppended);

    /// <summary>Appends a number to some lists in one transaction, if no list has changed since it was read.</summary>
    /// <remarks>For a key that <paramref name="isAppended"/> rejects, the transaction only checks the version.</remarks>
    /// <returns>Whether the appends were done.</returns>
    public async Task<bool> TransactAsync(Client client, IReadOnlyList<ListRead> reads, Func<string, bool> isAppended)
    {
        var (puts, appends) = (new List<Put>(), new List<ListStep>());
        foreach (var (key, list, version) in reads)
        {
            if (isAppended(key))
                appends.Add(ListStep.Append(key, ++_lastNumber));
            puts.Add(new Put(key, isAppended(key) ? TextAfterAppend(list, _lastNumber) : null, version));
        }

        var called = _cluster.World.NextMoment();
        string text = $"puts at one instant {string.Join(", ", puts)}";
        var unconfirmed = AddUnconfirmed(client, appends, called);
        bool isDone = await RunAsync(client, text, reads[0].Key, () => client.PutAllAsync(puts), unconfirmed);
        // Unlike a put's refusal, this outcome is certain even with duplicates: PutAllAsync may return false only if it can never commit.
        _transactions.Remove(unconfirmed);
        if (!isDone)
            return false;

        Committed++;
        // The transaction has checked all versions, so the lists that were read earlier count as read at the instant of its commit.
        Add(client, [.. reads.Select(read => ListStep.Read(read.Key, read.List)), .. appends], called);
        return true;
    }

    /// <summary>Fails the trial unless all transactions are strictly serializable.</summary>
    public void Check()
    {
        if (FirstAnomaly.In(_transactions) is not { Anomaly: var anomaly } first)
            return;
        var (reader, key) = first.FindConflict();
        // The report focuses on the operation that is marked last, so mark the transaction with the offending read after all others.
        foreach (var (index, transaction) in anomaly.Transactions.Index().OrderBy(entry => entry.Item == reader))
            MarkInTrace(transaction, $"T{index + 1}", key, anomaly.Summary);

        // Fail and Rule.Check both fail an ordinary trial. They differ when a failed trial is rerun with fewer faults to simplify it: a
        // failed Rule.Check may then count as inconclusive. An anomaly proves a bug under any faults, so use Fail.
        var details = anomaly.Tell(time: TimeOf).Append($"Only the reads up to {TimeOf(first.Time)} count here.");
        throw Rules.Serializable.Fail(_cluster.World, anomaly.Summary, string.Join('\n', details));

        static string TimeOf(long ticks) => TraceText.Time(TimeSpan.FromTicks(ticks));
    }

    // Tells the report, through a trace event, that this transaction is involved in the anomaly, and what it wrote to the key.
    private void MarkInTrace(Transaction transaction, string name, string key, string summary)
    {
        if (!_eventsOfTransaction.TryGetValue(transaction, out var events))
            return;
        long? appended = transaction.Steps.LastOrDefault(step => step.Key == key)?.Appended;
        _cluster.World.NoteOperation(new TraceEvent(_cluster.World.Now, events.Client.Node.Address, "conflict", summary)
        {
            Type = key, // TraceEvent's members are named for messages, and operations reuse them.
            Call = events.Began, // The report uses these two events to locate the operation.
            Cause = events.Ended,
            Value = name, // The transaction's name in the failure's message.
            Operation = appended is { } value ? new OperationDetail { Value = _listTexts[value] } : null,
        });
    }

    private string TextAfterAppend(IReadOnlyList<long> list, long value)
    {
        string text = string.Join(' ', [.. list, value]);
        if (_cluster.World.Tester.IsLogging)
            _listTexts[value] = text;
        return text;
    }

    // Checks a VersionMismatch by reading the key again. The key had the put's version before the put, and versions only rise. So if it
    // still has that version, it had it all along, and the refusal was wrong.
    private async Task CheckRefusalAsync(Client client, string key, long version)
    {
        var putEvents = _lastEventsOfClient.GetValueOrDefault(client);
        var (_, _, current) = await ReadAsync(client, key);
        string seen = $"{client} puts \"{key}\" with version {version} and is told {PutResult.VersionMismatch}, but then it gets this version";
        if (current == version && _cluster.World.Tester.IsLogging)
            _cluster.World.NoteOperation(client.Node, "conflict", seen, key, putEvents.Began, putEvents.Ended);
        Rules.RightAnswer.Check(current != version, seen);
    }

    // Makes a call of a client, and traces its start and its return. Fails the trial if the call exceeds the scenario's time limit for
    // operations (Patience), if there is one. For a write, "unconfirmed" is its entry in the history.
    private async Task<T> RunAsync<T>(Client client, string text, string key, Func<Task<T>> call, Transaction? unconfirmed = null)
    {
        var world = _cluster.World;
        int began = world.Tester.IsLogging ? world.NoteOperation(client.Node, "invoke", $"{client} {text}", key) : 0;
        if (unconfirmed is not null && world.Tester.IsLogging)
            _eventsOfTransaction.Add(unconfirmed, (client, began, Ended: 0));
        var pending = call();
        if (_cluster.Patience is { } patience)
        {
            // If the scenario has set a time without a rule, report a timeout under the usual rule, with its limit adjusted to that time.
            var rule = _cluster.PatienceRule ?? Rules.Operation.Plus(patience - Rules.Operation.Limit);
            await _cluster.WithinAsync(rule, "an operation to return", $"{client} {text}", pending);
        }

        var result = await pending;
        if (world.Tester.IsLogging)
            _lastEventsOfClient[client] =
                (began, world.NoteOperation(client.Node, "return", $"{client} {text}, and is told {result}", key, began));
        return result;
    }

    private List<long> Parse(Client client, string key, string text)
    {
        var list = new List<long>();
        foreach (string word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!long.TryParse(word, CultureInfo.InvariantCulture, out long value))
                throw Rules.RightAnswer.Fail(_cluster.World, $"{client} reads \"{text}\" in \"{key}\", which no client has put");
            list.Add(value);
        }

        return list;
    }

    // Records an operation that has just returned successfully.
    private void Add(Client client, IReadOnlyList<ListStep> steps, TimeSpan called)
    {
        _transactions.Add(new Transaction(client.Id, steps, called.Ticks, _cluster.World.NextMoment().Ticks));
        if (_lastEventsOfClient.TryGetValue(client, out var last))
            _eventsOfTransaction.Add(_transactions[^1], (client, last.Began, last.Ended));
    }

    // Records a write without a return time, which means that it may take effect at any time after its call, or never. The entry stays if
    // the client crashes, or if the trial ends before the call returns.
    private Transaction AddUnconfirmed(Client client, IReadOnlyList<ListStep> steps, TimeSpan called)
    {
        _transactions.Add(new Transaction(client.Id, steps, called.Ticks, Return: null));
        return _transactions[^1];
    }
}
