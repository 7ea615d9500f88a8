namespace Labs.EventualLab.Tests;

/// <summary>The result of a put on a server, with the key's value just before it.</summary>
/// <param name="Before">The key's value and stamp before the put.</param>
/// <param name="Stamp">The put's stamp.</param>
public sealed record PutOnServer(StampedValue Before, long Stamp);
