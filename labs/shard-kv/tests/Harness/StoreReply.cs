namespace Labs.ShardKvLab.Tests;

/// <summary>The configuration store's reply to a <see cref="StoreRequest"/>.</summary>
/// <param name="Value">The key's value before the request; empty if the key didn't exist.</param>
/// <param name="Version">The key's version before the request; 0 if the key didn't exist.</param>
/// <param name="IsDone">Whether a put was executed; always false for a get.</param>
public sealed record StoreReply(string Value, long Version, bool IsDone);
