namespace Labs.Grader.Processes;

/// <summary>The end of a child process that died before it answered.</summary>
/// <remarks>The machine is at fault unless something shows that the submission is.</remarks>
/// <param name="Output">The console output, in which the runtime says why it ended the process.</param>
internal sealed record ChildDeath(int Status, string Output)
{
    private const int CauseMax = 1500;

    // The runtime aborts with these words if the code that it ran is the cause.
    private static readonly string[] FaultsOfCode = ["Stack overflow", "Unhandled exception.", "Process terminated.", "Out of memory."];

    /// <summary>Whether the process had reported its start. Before that, it knows nothing of a submission.</summary>
    public bool HasStarted { get; init; } = true;

    /// <summary>Whether the submission has ended the process.</summary>
    public bool IsOfSubmission => HasStarted && Status switch
    {
        ChildExit.Memory or ChildExit.Done => true,
        ChildExit.Failed or ChildExit.Killed or ChildExit.Terminated => false,
        _ => FaultsOfCode.Any(fault => Output.Contains(fault, StringComparison.Ordinal)),
    };

    /// <summary>Whether another program or the system has killed the running process.</summary>
    public bool IsKilled => HasStarted && Status is ChildExit.Killed or ChildExit.Terminated;

    /// <summary>Explains a death that the submission has not caused.</summary>
    /// <param name="name">The words for the process, such as "the compiler".</param>
    public string Explain(string name)
    {
        var (what, fix) = (HasStarted, IsKilled, Status) switch
        {
            (false, _, _) => ("can't start on this machine", "check the installation of .NET and of the grader"),
            (_, true, _) => ("was killed", "the machine may have run out of memory"),
            (_, _, ChildExit.Failed) => ("can't work on this machine", "check the installation, and the limits on processes and memory"),
            _ => ("was ended by a crash of the .NET runtime", "update .NET, or use another machine"),
        };
        string printed = Output.Trim() is { Length: > 0 } text ? $". It printed:\n{text[..Math.Min(text.Length, CauseMax)]}" : "";
        return $"{name} {what} (exit status {Status}). This is not the submission's fault; {fix}{printed}";
    }
}

/// <summary>Exit statuses of a child process.</summary>
internal static class ChildExit
{
    /// <summary>A normal exit. While an answer is still due, it counts as the submission's doing.</summary>
    public const int Done = 0;

    /// <summary>The heap reached its limit.</summary>
    public const int Memory = 86;

    /// <summary>The grader's own code has failed, for example because the system refused it a thread or a file of its program.</summary>
    public const int Failed = 87;

    /// <summary>The system killed the process (SIGKILL), usually because the machine ran out of memory.</summary>
    /// <remarks>A submission can't cause this within its limits.</remarks>
    public const int Killed = 128 + 9;

    /// <summary>Another program ended the process (SIGTERM), as some do when memory runs low.</summary>
    public const int Terminated = 128 + 15;
}
