namespace Labs.Framework;

/// <summary>Thrown if a message, a reply or a saved state can't be serialized. The text names the member and the fix.</summary>
/// <param name="message">Which member of which type, what is wrong with it, and what to write instead.</param>
public sealed class MessageException(string message) : Exception(message);
