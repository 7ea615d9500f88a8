namespace Labs.ShardKvLab.Tests;

/// <summary>A recorded get, put or transaction, in the form that <see cref="KeyOrder"/> needs to check that all results fit one sequential
/// order.</summary>
/// <remarks>Each key has a version, which is 0 while the key is missing, and rises by 1 with each write. A write succeeds only if it names
/// the current version of each of its keys. So every result is a <see cref="Claim"/> about the versions at the instant when the operation
/// took effect, and <see cref="Apply"/> tests that claim against a state.</remarks>
/// <param name="called">The virtual time of the call.</param>
internal sealed class KeyOperation(Client client, IReadOnlyList<Put> puts, TimeSpan called)
{
    /// <summary>What a result says about the keys at the instant when the operation took effect.</summary>
    public enum Claim
    {
        /// <summary>The outcome is unknown, as after <c>Maybe</c> or without a result. The puts were executed if their versions
        /// matched.</summary>
        Either,

        /// <summary>All versions matched, and the puts were executed.</summary>
        Executed,

        /// <summary>Some version did not match, and nothing was written.</summary>
        Refused,

        /// <summary>The operation is a get, and the key had the version and the value that it returned.</summary>
        Found,
    }

    public Client Client => client;

    /// <summary>The operation's keys, each with the version that it names and the value to write; a null value only checks the
    /// version.</summary>
    /// <remarks>A get has a single entry, which is replaced by the value and version that it returns.</remarks>
    public IReadOnlyList<Put> Puts { get; set; } = puts;

    public TimeSpan CalledAt => called;

    /// <summary>The time of the return; <see cref="TimeSpan.MaxValue"/> until then, and forever if the client crashes first.</summary>
    public TimeSpan ReturnedAt { get; set; } = TimeSpan.MaxValue;

    public bool IsAnswered => ReturnedAt != TimeSpan.MaxValue;

    /// <summary>What the result says; <see langword="null"/> if the check should ignore the operation, such as a get that has not returned,
    /// or a transaction that gave up after a conflict or a fault.</summary>
    public Claim? Claims { get; set; }

    public bool IsTransaction { get; init; }

    /// <summary>The operation in words, with its result if there is one.</summary>
    public required string Text { get; set; }

    /// <summary>The numbers of the trace events for the call and the return; 0 if there is no such event.</summary>
    public (int Began, int Ended) Events { get; set; }

    public bool UsesKey(string key) => Puts.Any(put => put.Key == key);

    /// <summary>Runs the operation on a state, and returns the next state; <see langword="null"/> if its claim is false in this
    /// state.</summary>
    /// <remarks>If nothing is written, the result is the same dictionary object. The search for an order relies on that to recognize
    /// writes.</remarks>
    /// <param name="keys">The current value and version of each key that exists. It is not modified.</param>
    public IReadOnlyDictionary<string, Put>? Apply(IReadOnlyDictionary<string, Put> keys)
    {
        bool versionsMatch = Puts.All(put => put.Version == (keys.GetValueOrDefault(put.Key)?.Version ?? 0));
        return (Claims, versionsMatch) switch
        {
            (Claim.Found, true) => Puts[0].Value == (keys.GetValueOrDefault(Puts[0].Key)?.Value ?? "") ? keys : null,
            (Claim.Either or Claim.Executed, true) => Execute(keys),
            (Claim.Either or Claim.Refused, false) => keys,
            _ => null,
        };
    }

    public override string ToString() =>
        $"{Text} ({TraceText.Time(CalledAt)}{(IsAnswered ? $" to {TraceText.Time(ReturnedAt)}" : ", without an answer")})";

    private IReadOnlyDictionary<string, Put> Execute(IReadOnlyDictionary<string, Put> keys)
    {
        Dictionary<string, Put>? next = null;
        foreach (var put in Puts.Where(put => put.Value is not null))
            (next ??= new(keys))[put.Key] = put with { Version = put.Version + 1 };
        return next ?? keys;
    }
}
