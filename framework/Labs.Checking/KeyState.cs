namespace Labs.Checking;

/// <summary>The state of one key or register in a <see cref="SequentialModel"/>.</summary>
/// <param name="Value">The value. The model decides what null means.</param>
/// <param name="Version">The version, or 0 if the key doesn't exist. It is always 0 in a model without versions.</param>
public readonly record struct KeyState(string? Value, long Version);
