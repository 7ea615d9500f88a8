namespace Labs.ShardKvLab.Tests;

/// <summary>The value and version of a key in the configuration store before the request, and whether a put was done.</summary>
public sealed record StoreReply(string Value, long Version, bool IsDone);
