namespace Labs.Wire.Tests;

internal sealed record Tree(int Value, List<Tree> Children);
