namespace Labs.ShardKvLab.Tests;

/// <summary>A list as a client has read it.</summary>
internal sealed record ListRead(string Key, IReadOnlyList<long> List, long Version);
