namespace Labs.Grader.Processes;

/// <summary>Access that a process keeps in its sandbox.</summary>
/// <remarks>A child process gets it in environment variables, because it enters the sandbox before it reads an order.</remarks>
/// <param name="Readable">The files and folders that it may read; null for all that the user can read.</param>
internal sealed record SandboxAccess(IReadOnlyList<string>? Readable)
{
    private const string ReadableVariable = "GRADER_SANDBOX_READ_";
    private const string FolderVariable = "GRADER_SANDBOX_FOLDER";
    private const string PortsVariable = "GRADER_SANDBOX_PORTS";

    /// <summary>The folder in which it may read and change files; null for none.</summary>
    public string? Folder { get; init; }

    /// <summary>The TCP ports to which it may listen and connect.</summary>
    public IReadOnlyList<int> Ports { get; init; } = [];

    /// <summary>Returns the access of a process that reads some files, besides those that the grader's program needs to run.</summary>
    public static SandboxAccess Reading(params IEnumerable<string> files) => new([.. ProgramPaths.All, .. files.Select(Path.GetFullPath)]);

    /// <summary>Reads the access that the grader gave to this process.</summary>
    public static SandboxAccess OfThisProcess()
    {
        List<string> readable = [];
        while (Environment.GetEnvironmentVariable($"{ReadableVariable}{readable.Count}") is { } path) readable.Add(path);
        return new SandboxAccess(readable.Count == 0 ? null : readable)
        {
            Folder = Environment.GetEnvironmentVariable(FolderVariable),
            Ports = Environment.GetEnvironmentVariable(PortsVariable) is { } ports ? Array.ConvertAll(ports.Split(','), int.Parse) : [],
        };
    }

    /// <summary>Gives this access to a process that is about to start.</summary>
    public void WriteTo(IDictionary<string, string?> environment)
    {
        for (int index = 0; index < Readable?.Count; index++) environment[$"{ReadableVariable}{index}"] = Readable[index];
        if (Folder is not null) environment[FolderVariable] = Folder;
        if (Ports.Count > 0) environment[PortsVariable] = string.Join(',', Ports);
    }
}
