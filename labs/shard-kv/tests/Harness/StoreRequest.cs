namespace Labs.ShardKvLab.Tests;

/// <summary>A get or put for the configuration store.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value to put; null for a get.</param>
/// <param name="Version">The version that the key must have.</param>
/// <param name="Sending">A number that identifies the request. A copy that the network has made gets the same answer.</param>
public sealed record StoreRequest(string Key, string? Value, long Version, long Sending) : IRequest<StoreReply>;
