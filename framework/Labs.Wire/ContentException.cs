namespace Labs.Wire;

/// <summary>Thrown if a value can't be encoded or decoded. While encoding, the record around it adds the member's name.</summary>
/// <param name="problem">While encoding, the rest of the sentence after the member's name; while decoding, the reason.</param>
internal sealed class ContentException(string problem) : Exception(problem)
{
    /// <summary>What to do about input that can't be decoded; null if there is no special advice.</summary>
    public string? Advice { get; init; }
}
