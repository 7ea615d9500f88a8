namespace Labs.ShardKvLab.Tests;

/// <summary>A get, put or transaction of a search, with what its client was told.</summary>
/// <param name="client">The client.</param>
/// <param name="puts">The keys, each with the version that the operation names and the value that it writes, if any. For a get, the
/// version and value that it has found.</param>
/// <param name="called">The time of the call.</param>
internal sealed class KeyOperation(Client client, IReadOnlyList<Put> puts, TimeSpan called)
{
    /// <summary>The meaning of a result for the versions at the instant of the operation.</summary>
    public enum Claim
    {
        /// <summary>The puts were executed if their versions were right.</summary>
        Either,

        /// <summary>The versions were right, and the puts were executed.</summary>
        Executed,

        /// <summary>A version was wrong.</summary>
        Refused,

        /// <summary>The key had this version and this value.</summary>
        Found,
    }

    public Client Client => client;

    public IReadOnlyList<Put> Puts { get; set; } = puts;

    public TimeSpan Called => called;

    /// <summary>The time of the return; <see cref="TimeSpan.MaxValue"/> until then, and forever if the client crashes first.</summary>
    public TimeSpan Returned { get; set; } = TimeSpan.MaxValue;

    public bool IsAnswered => Returned != TimeSpan.MaxValue;

    /// <summary>The meaning of its result; <see langword="null"/> for none, as when a transaction was hindered.</summary>
    public Claim? Claims { get; set; }

    public bool IsTransaction { get; init; }

    /// <summary>The operation in words, with its result if there is one.</summary>
    public required string Text { get; set; }

    /// <summary>The events of its call and its return in the trace.</summary>
    public (int Began, int Ended) Events { get; set; }

    public bool Uses(string key) => Puts.Any(put => put.Key == key);

    /// <summary>Returns the keys after the operation; <see langword="null"/> if it can't have its result in this state.</summary>
    public IReadOnlyDictionary<string, Put>? Apply(IReadOnlyDictionary<string, Put> keys)
    {
        bool isRight = Puts.All(put => put.Version == (keys.GetValueOrDefault(put.Key)?.Version ?? 0));
        return (Claims, isRight) switch
        {
            (Claim.Found, true) => Puts[0].Value == (keys.GetValueOrDefault(Puts[0].Key)?.Value ?? "") ? keys : null,
            (Claim.Either or Claim.Executed, true) => Execute(keys),
            (Claim.Either or Claim.Refused, false) => keys,
            _ => null,
        };
    }

    public override string ToString() =>
        $"{Text} ({TraceText.Time(Called)}{(IsAnswered ? $" to {TraceText.Time(Returned)}" : ", without an answer")})";

    private IReadOnlyDictionary<string, Put> Execute(IReadOnlyDictionary<string, Put> keys)
    {
        Dictionary<string, Put>? next = null;
        foreach (var put in Puts.Where(put => put.Value is not null))
            (next ??= new(keys))[put.Key] = put with { Version = put.Version + 1 };
        return next ?? keys;
    }
}
