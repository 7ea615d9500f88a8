namespace Labs.ShardKvLab.Tests;

/// <summary>The result of reading a key in the transaction scenarios, where each value is a list of numbers: the list, and the version that
/// a put must name to append to it.</summary>
internal sealed record ListRead(string Key, IReadOnlyList<long> List, long Version);
