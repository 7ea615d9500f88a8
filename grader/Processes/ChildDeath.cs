namespace Labs.Grader.Processes;

/// <summary>The end of a child process that died before it answered.</summary>
/// <param name="Status">The exit status.</param>
/// <param name="Output">The console output, in which the runtime says why it ended the process.</param>
internal sealed record ChildDeath(int Status, string Output)
{
    private const int CauseMax = 200;

    // The runtime also aborts in these cases, but then the code that it ran is the cause.
    private static readonly string[] FaultsOfCode = ["Stack overflow", "Unhandled exception.", "Process terminated.", "Out of memory."];

    /// <summary>Whether the .NET runtime itself crashed, which says nothing about the submission.</summary>
    public bool IsRuntimeCrash => IsAbnormal && !FaultsOfCode.Any(fault => Output.Contains(fault, StringComparison.Ordinal));

    /// <summary>The exit status, with the beginning of the runtime's message if there is one.</summary>
    public string Cause => Output.ReplaceLineEndings(" ").Trim() is { Length: > 0 } message
        ? $"exit status {Status}: {message[..Math.Min(message.Length, CauseMax)]}"
        : $"exit status {Status}";

    // On Windows, the status of a crash is an error code with the highest bit set. Elsewhere it is 128 plus a signal: SIGILL, SIGTRAP,
    // SIGABRT, SIGBUS (7 on Linux, 10 on macOS), SIGFPE or SIGSEGV.
    private bool IsAbnormal => Status < 0 || Status - 128 is 4 or 5 or 6 or 7 or 8 or 10 or 11;
}

/// <summary>Exit statuses of a child process that ends itself.</summary>
internal static class ChildExit
{
    /// <summary>The grader closed the pipe.</summary>
    public const int Done = 0;

    /// <summary>The heap reached its limit.</summary>
    public const int Memory = 86;

    /// <summary>The system killed the process (SIGKILL), usually because the machine ran out of memory.</summary>
    /// <remarks>A submission can't cause this within its limits.</remarks>
    public const int Killed = 128 + 9;
}
