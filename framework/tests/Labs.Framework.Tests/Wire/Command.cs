namespace Labs.Wire.Tests;

/// <summary>An abstract record with kinds on two levels, one of which contains it.</summary>
internal abstract record Command
{
    internal abstract record OfKey(string Key) : Command;

    internal sealed record Nothing : Command;

    internal sealed record Get(string Key) : OfKey(Key);

    internal sealed record Put(string Key, int Value) : OfKey(Key);

    internal sealed record Batch(List<Command> All) : Command;
}
