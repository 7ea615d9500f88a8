using System.Text.Json.Serialization;

namespace Labs.Grader.Processes;

/// <summary>A kind of process that the grader starts from its own program.</summary>
/// <param name="Verb">The hidden command that starts the process.</param>
/// <param name="Json">The JSON types of its messages. They are generated at compile time, which saves each process a third of a
/// second.</param>
internal sealed record ChildKind(string Verb, JsonSerializerContext Json)
{
    /// <summary>The runtime features to disable, as environment variables that are set to 0.</summary>
    public IReadOnlyList<string> SwitchedOff { get; init; } = [];

    /// <summary>The runtime's settings of sizes in bytes, by the names of their environment variables.</summary>
    public IReadOnlyList<(string Name, long Bytes)> Sizes { get; init; } = [];

    /// <summary>The number of calls after which the runtime optimizes a method; null for its default.</summary>
    public int? CallsBeforeOptimizing { get; init; }

    /// <summary>The access that the process keeps in its sandbox.</summary>
    public SandboxAccess Access { get; init; } = SandboxAccess.Reading();
}
