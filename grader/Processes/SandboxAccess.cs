namespace Labs.Grader.Processes;

/// <summary>The files and TCP ports that a child process may still use inside its sandbox.</summary>
/// <remarks>The child enters the sandbox before it reads any message from the grader, so this record travels in environment
/// variables.</remarks>
/// <param name="Readable">The files and folders that the process may read; null leaves reading unrestricted. Beware that an empty list
/// reaches the child as null, and so allows all reading.</param>
internal sealed record SandboxAccess(IReadOnlyList<string>? Readable)
{
    // Each readable path has a variable of its own, numbered from 0.
    private const string ReadableVariablePrefix = "GRADER_SANDBOX_READ_";

    private const string FolderVariable = "GRADER_SANDBOX_FOLDER";
    private const string PortsVariable = "GRADER_SANDBOX_PORTS";

    /// <summary>The one folder in which the process may also change files; null for none.</summary>
    public string? Folder { get; init; }

    /// <summary>The TCP ports that the process may listen on and connect to.</summary>
    public IReadOnlyList<int> Ports { get; init; } = [];

    /// <summary>Returns read-only access to the given files, plus the paths that every process of the grader needs.</summary>
    public static SandboxAccess Reading(params IEnumerable<string> files) => new([.. ProgramPaths.All, .. files.Select(Path.GetFullPath)]);

    /// <summary>Reads the access that the grader gave to this process.</summary>
    public static SandboxAccess OfThisProcess()
    {
        List<string> readable = [];
        while (Environment.GetEnvironmentVariable($"{ReadableVariablePrefix}{readable.Count}") is { } path) readable.Add(path);
        return new SandboxAccess(readable.Count == 0 ? null : readable)
        {
            Folder = Environment.GetEnvironmentVariable(FolderVariable),
            Ports = Environment.GetEnvironmentVariable(PortsVariable) is { } ports ? Array.ConvertAll(ports.Split(','), int.Parse) : [],
        };
    }

    /// <summary>Stores this access in the environment of a process that is about to start.</summary>
    public void WriteTo(IDictionary<string, string?> environment)
    {
        for (int index = 0; index < Readable?.Count; index++) environment[$"{ReadableVariablePrefix}{index}"] = Readable[index];
        if (Folder is not null) environment[FolderVariable] = Folder;
        if (Ports.Count > 0) environment[PortsVariable] = string.Join(',', Ports);
    }
}
