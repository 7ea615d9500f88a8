using System.Text.Json.Serialization;

namespace Labs.Grader.Processes;

/// <summary>A kind of process that the grader starts from its own program.</summary>
/// <param name="Verb">The hidden command that starts the process.</param>
/// <param name="Json">The JSON types of its messages. They are generated at compile time, which saves each process a third of a
/// second.</param>
internal sealed record ChildKind(string Verb, JsonSerializerContext Json)
{
    /// <summary>The runtime's settings, by the names of their environment variables. A size is in bytes, and 0 means off.</summary>
    public IReadOnlyList<(string Name, long Value)> Settings { get; init; } = [];

    /// <summary>The access that the process keeps in its sandbox.</summary>
    public SandboxAccess Access { get; init; } = SandboxAccess.Reading();
}
