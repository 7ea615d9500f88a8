namespace Labs.Checking.Models;

/// <summary>An operation of a <see cref="Model{TState}"/> with its input.</summary>
/// <param name="Keys">The keys that it touches; none if it touches the whole state.</param>
/// <param name="Outcomes">Lists the texts of its possible results in a state, each with the next state.</param>
internal sealed record ModelCall(
    ServiceModel Model, string Name, bool IsRead, string[] Keys, Func<object?, IEnumerable<(string Result, object? Next)>> Outcomes)
{
    /// <summary>Lists the outcomes, and checks that the model's function has left the given state as it was.</summary>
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
