namespace Labs.Framework;

/// <summary>Thrown if a message, a reply, a saved state or a value for <see cref="LabCodec"/> can't be serialized or read back. The
/// exception's text names the member and the fix.</summary>
/// <param name="message">Which member of which type, what is wrong with it, and what to write instead.</param>
public sealed class MessageException(string message) : Exception(message);
