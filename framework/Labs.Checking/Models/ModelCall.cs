namespace Labs.Checking.Models;

/// <summary>An operation of a <see cref="Model{TState}"/> bound to its input, such as <c>push(7)</c>, so that the checker can try the call
/// in any state without knowing the model's types.</summary>
/// <param name="IsRead">Whether the operation never changes the state.</param>
/// <param name="Keys">The keys that the call reads or changes; empty if it may touch the whole state.</param>
/// <param name="Outcomes">Runs the model's function on a state. It lists each possible result, as text, with the state that follows. An
/// empty list means that the call can't take effect in this state.</param>
internal sealed record ModelCall(
    ServiceModel Model, string Name, bool IsRead, string[] Keys, Func<object?, IEnumerable<(string Result, object? Next)>> Outcomes)
{
    /// <summary>Lists the outcomes, and checks that the model's function has not mutated the state, which the search will reuse.</summary>
    /// <param name="fingerprint">Hashes the content of a state.</param>
    /// <exception cref="InvalidOperationException">The function has changed the state.</exception>
    public List<(string Result, object? Next)> CheckedOutcomes(object? state, Func<object?, UInt128> fingerprint)
    {
        var before = fingerprint(state);
        var outcomes = Outcomes(state).ToList();
        return fingerprint(state) == before
            ? outcomes
            : throw new InvalidOperationException(
                $"the model of '{Name}' changes the state that it gets; return a changed copy, or use an immutable collection");
    }
}
