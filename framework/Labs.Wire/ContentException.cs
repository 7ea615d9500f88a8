namespace Labs.Wire;

/// <summary>Thrown if a value can't be encoded or decoded. The record around it adds the member's name.</summary>
/// <param name="problem">The rest of the sentence after the member's name.</param>
internal sealed class ContentException(string problem) : Exception(problem)
{
    /// <summary>What to do about input that can't be decoded; null if there is no special advice.</summary>
    public string? Advice { get; init; }
}
