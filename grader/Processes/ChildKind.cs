using System.Text.Json.Serialization;

namespace Labs.Grader.Processes;

/// <summary>Describes how to start one kind of child process, such as a worker or the compiler.</summary>
/// <remarks>Such a child is another instance of the grader's own executable, and its first argument selects its role.</remarks>
/// <param name="Verb">That first argument: a hidden subcommand, which <c>Program.cs</c> must dispatch with the same JSON types.</param>
/// <param name="Json">The JSON types of the child's messages. Generating them at compile time saves each process a third of a
/// second.</param>
internal sealed record ChildKind(string Verb, JsonSerializerContext Json)
{
    /// <summary>Settings of the .NET runtime, by the names of their environment variables. Sizes are in bytes, and 0 turns a switch
    /// off.</summary>
    public IReadOnlyList<(string Name, long Value)> Settings { get; init; } = [];

    /// <summary>What the process may still access inside its sandbox. By default, it can only read what it needs in order to run.</summary>
    public SandboxAccess Access { get; init; } = SandboxAccess.Reading();
}
