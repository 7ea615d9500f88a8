using System.Diagnostics.CodeAnalysis;

namespace Labs.Wire.Tests;

/// <summary>A record from which another assembly could derive.</summary>
[SuppressMessage("Design", "MA0053", Justification = "A test derives from it.")]
public record NotSealed(int Term);
