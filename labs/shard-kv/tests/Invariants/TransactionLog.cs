using System.Globalization;
using Labs.Checking.Transactions;
using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>The operations of clients on lists, with one or more keys at a time. Each key contains a list of numbers, as text.</summary>
/// <remarks>No number is appended twice, so a list shows the order of its appends. <see cref="Check"/> compares the orders of all
/// lists.</remarks>
internal sealed class TransactionLog
{
    private readonly ShardCluster _cluster;
    private readonly List<Transaction> _transactions = [];
    private readonly Dictionary<Client, (int Began, int Ended)> _lastOf = [];
    private readonly Dictionary<Transaction, (Client Client, int Began, int Ended)> _shown = new(ReferenceEqualityComparer.Instance);

    // For each appended number, the whole list as it was put.
    private readonly Dictionary<long, string> _texts = [];
    private long _values;

    public TransactionLog(ShardCluster cluster)
    {
        _cluster = cluster;
        _cluster.World.AtAnyEnd(Check);
    }

    /// <summary>The number of successful transactions.</summary>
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
        var (called, value) = (_cluster.World.NextMoment(), ++_values);
        ListStep[] steps = [ListStep.Append(key, value)];
        string text = TextWith(list, value);
        var unknown = AddUnknown(client, steps, called);
        var result = await RunAsync(
            client, $"appends {value} to \"{key}\"", key, () => client.PutUnrecordedAsync(key, text, version), unknown);
        // The version is one that the key has had, or 0, which creates it.
        Rules.RightAnswer.Check(result != PutResult.NoKey, $"{client} puts \"{key}\" with version {version}, which was read, and is told NoKey");
        if (result == PutResult.Ok || (result != PutResult.Maybe && !_cluster.HasDuplicates))
            _transactions.Remove(unknown);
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
    /// <returns>Whether the appends were done.</returns>
    public async Task<bool> TransactAsync(Client client, IReadOnlyList<ListRead> reads, Func<string, bool> isAppended)
    {
        var (puts, appends) = (new List<Put>(), new List<ListStep>());
        foreach (var (key, list, version) in reads)
        {
            if (isAppended(key))
                appends.Add(ListStep.Append(key, ++_values));
            puts.Add(new Put(key, isAppended(key) ? TextWith(list, _values) : null, version));
        }

        var called = _cluster.World.NextMoment();
        string text = $"puts at one instant {string.Join(", ", puts)}";
        var unknown = AddUnknown(client, appends, called);
        bool isDone = await RunAsync(client, text, reads[0].Key, () => client.PutAllAsync(puts), unknown);
        _transactions.Remove(unknown);
        if (!isDone)
            return false;

        Committed++;
        Add(client, [.. reads.Select(read => ListStep.Read(read.Key, read.List)), .. appends], called);
        return true;
    }

    /// <summary>Checks that all transactions are strictly serializable.</summary>
    public void Check()
    {
        if (FirstAnomaly.In(_transactions) is not { Anomaly: var anomaly } first)
            return;
        var (reader, key) = first.FindConflict();
        // A report is about the operation that is marked last.
        foreach (var transaction in anomaly.Transactions.OrderBy(transaction => transaction == reader))
            Mark(transaction, key, anomaly.Summary);

        // No fault excuses this failure, so it is valid even in a shrunk run.
        var told = anomaly.Tell(time: TimeOf).Append($"Only the reads up to {TimeOf(first.Time)} count here.");
        throw Rules.Serializable.Fail(_cluster.World, anomaly.Summary, string.Join('\n', told));

        static string TimeOf(long ticks) => TraceText.Time(TimeSpan.FromTicks(ticks));
    }

    private void Mark(Transaction transaction, string key, string summary)
    {
        if (!_shown.TryGetValue(transaction, out var shown))
            return;
        long? appended = transaction.Steps.LastOrDefault(step => step.Key == key)?.Appended;
        _cluster.World.NoteOperation(new TraceEvent(_cluster.World.Now, shown.Client.Node.Address, "conflict", summary)
        {
            Type = key,
            Call = shown.Began,
            Cause = shown.Ended,
            Operation = appended is { } value ? new OperationDetail { Value = _texts[value] } : null,
        });
    }

    private string TextWith(IReadOnlyList<long> list, long value)
    {
        string text = string.Join(' ', [.. list, value]);
        if (_cluster.World.Tester.IsLogging)
            _texts[value] = text;
        return text;
    }

    // Versions only rise.
    private async Task CheckRefusalAsync(Client client, string key, long version)
    {
        var put = _lastOf.GetValueOrDefault(client);
        var (_, _, found) = await ReadAsync(client, key);
        string seen = $"{client} puts \"{key}\" with version {version} and is told {PutResult.VersionMismatch}, but then it gets this version";
        if (found == version && _cluster.World.Tester.IsLogging)
            _cluster.World.NoteOperation(client.Node, "conflict", seen, key, put.Began, put.Ended);
        Rules.RightAnswer.Check(found != version, seen);
    }

    private async Task<T> RunAsync<T>(Client client, string text, string key, Func<Task<T>> call, Transaction? unknown = null)
    {
        var world = _cluster.World;
        int began = world.Tester.IsLogging ? world.NoteOperation(client.Node, "invoke", $"{client} {text}", key) : 0;
        if (unknown is not null && world.Tester.IsLogging)
            _shown.Add(unknown, (client, began, Ended: 0));
        var coming = call();
        if (_cluster.Patience is { } patience)
        {
            var rule = _cluster.PatienceRule ?? Rules.Operation.Plus(patience - Rules.Operation.Limit);
            await _cluster.WithinAsync(rule, "an operation to return", $"{client} {text}", coming);
        }

        var told = await coming;
        if (world.Tester.IsLogging)
            _lastOf[client] = (began, world.NoteOperation(client.Node, "return", $"{client} {text}, and is told {told}", key, began));
        return told;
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

    private void Add(Client client, IReadOnlyList<ListStep> steps, TimeSpan called)
    {
        _transactions.Add(new Transaction(client.Id, steps, called.Ticks, _cluster.World.NextMoment().Ticks));
        if (_lastOf.TryGetValue(client, out var last))
            _shown.Add(_transactions[^1], (client, last.Began, last.Ended));
    }

    // A write may take effect from its call on. It stays unknown if its client crashes, or if the trial ends before it returns.
    private Transaction AddUnknown(Client client, IReadOnlyList<ListStep> steps, TimeSpan called)
    {
        _transactions.Add(new Transaction(client.Id, steps, called.Ticks, Return: null));
        return _transactions[^1];
    }
}
