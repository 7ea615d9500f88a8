namespace Labs.ShardKvLab.Tests;

/// <summary>A get or put that a <see cref="StoreClerk"/> sends to the configuration store.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value to put; null for a get.</param>
/// <param name="Version">The version that the key must have for a put to succeed; 0 to create the key.</param>
/// <param name="Sending">A random ID of this transmission. A resend has a new ID. A duplicate made by the network has the same ID, so a
/// duplicated put gets the same reply as the original.</param>
public sealed record StoreRequest(string Key, string? Value, long Version, long Sending) : IRequest<StoreReply>;
