namespace Labs.Wire;

/// <summary>Reports that a part of a value can't be encoded or decoded, from code that doesn't know which member it is working
/// on.</summary>
/// <remarks>The message is only a fragment. An outer caller catches the exception, and completes the sentence for the student.</remarks>
/// <param name="problem">When encoding, the words that follow the member's name, such as "has an entry without a key". When decoding, the
/// reason that follows an introduction like "These 9 bytes are not a Put:".</param>
internal sealed class ContentException(string problem) : Exception(problem)
{
    /// <summary>What the student should do about JSON that can't be decoded; null if the general advice applies.</summary>
    public string? Advice { get; init; }
}
