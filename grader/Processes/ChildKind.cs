using System.Text.Json.Serialization;

namespace Labs.Grader.Processes;

/// <summary>Describes how to start one kind of child process, such as the compiler, or a worker that runs trials.</summary>
/// <remarks>Such a child is another instance of the grader's own executable, and its first argument selects its role.</remarks>
/// <param name="Verb">That first argument, a hidden subcommand. Each verb needs a case in <c>Program.cs</c>, which must give the child the
/// same <paramref name="Json"/>.</param>
/// <param name="Json">The serializers for the messages between the grader and the child. Generating them at compile time saves each process
/// a third of a second.</param>
internal sealed record ChildKind(string Verb, JsonSerializerContext Json)
{
    /// <summary>Settings of the .NET runtime, by the names of their environment variables. Sizes are in bytes, and 0 turns a switch
    /// off.</summary>
    public IReadOnlyList<(string Name, long Value)> Settings { get; init; } = [];

    /// <summary>What the process may still access inside its sandbox. By default, it can only read what it needs in order to run.</summary>
    public SandboxAccess Access { get; init; } = SandboxAccess.Reading();
}
