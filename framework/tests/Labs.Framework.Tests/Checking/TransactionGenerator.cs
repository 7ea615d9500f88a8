using Labs.Checking.Transactions;

namespace Labs.Checking.Tests;

/// <summary>Generates strictly serializable histories, in which each transaction takes effect at a separate instant.</summary>
internal sealed class TransactionGenerator(int seed)
{
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, List<long>> _lists = [];
    private long _value;

    public int Clients { get; init; } = 5;

    public int Count { get; init; } = 30;

    public int Keys { get; init; } = 3;

    /// <summary>The percentage of transactions that never return, and also of those that are aborted.</summary>
    public int Lost { get; init; } = 10;

    public List<Transaction> Make()
    {
        var free = new long[Clients];
        var history = new List<Transaction>();
        for (long instant = 10; history.Count < Count; instant += 2)
        {
            int client = _random.Next(Clients);
            if (free[client] >= instant) continue;
            long call = free[client] + 1 + _random.NextInt64(instant - free[client]);
            long end = instant + _random.Next(4 * Clients);
            free[client] = end;
            history.Add(Run(client, call, end));
        }

        return history;
    }

    private Transaction Run(int client, long call, long end)
    {
        int fate = _random.Next(100);
        bool isAborted = fate < Lost;
        bool isLost = !isAborted && fate < 2 * Lost;
        bool hasEffect = !isAborted && (!isLost || _random.Next(2) == 0);
        var steps = new List<ListStep>();
        for (int i = _random.Next(1, 5); i > 0; i--)
        {
            string key = $"{(char)('a' + _random.Next(Keys))}";
            if (!_lists.TryGetValue(key, out var list)) _lists.Add(key, list = []);
            if (_random.Next(2) == 0)
            {
                steps.Add(ListStep.Read(key, isLost ? null : [.. list]));
                continue;
            }

            steps.Add(ListStep.Append(key, ++_value));
            if (hasEffect) list.Add(_value);
        }

        return new Transaction(client, steps, call, isLost ? null : end) { IsAborted = isAborted };
    }
}
