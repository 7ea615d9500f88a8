namespace Labs.EventualLab.Tests;

/// <summary>The result of a put that a scenario makes directly on a server, with what the server held just before it.</summary>
/// <remarks>A new put must get a higher stamp than the one it overwrites, so both are read within a single call on the server.</remarks>
/// <param name="Before">The key's value and stamp before the put.</param>
/// <param name="Stamp">The stamp that the server gave the put.</param>
public sealed record PutOnServer(StampedValue Before, long Stamp);
