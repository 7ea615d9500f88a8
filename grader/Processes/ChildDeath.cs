namespace Labs.Grader.Processes;

/// <summary>Decides whether the submission or the machine is to blame when a child process of the grader dies before it answers.</summary>
/// <remarks>The grader compiles and runs submissions in child processes. A student must not lose points for a broken or overloaded machine,
/// so the machine is blamed unless the exit status or the output points to the submission. For example, an abort that prints
/// "Stack overflow" is the submission's fault, but an abort that prints "Internal CLR error" is not.</remarks>
/// <param name="Status">The exit status. <see cref="ChildExit"/> names those with a known meaning.</param>
/// <param name="Output">The console output, in which the .NET runtime says why it aborted the process.</param>
internal sealed record ChildDeath(int Status, string Output)
{
    private const int QuotedLengthMax = 1500;

    // What the runtime prints when it aborts because of the code that it was running, and not because of a bug of its own.
    private static readonly string[] MessagesThatBlameCode =
        ["Stack overflow", "Unhandled exception.", "Process terminated.", "Out of memory."];

    /// <summary>Whether the process got as far as reporting its start. Until then, it has received nothing from a submission.</summary>
    public bool HasStarted { get; init; } = true;

    /// <summary>Whether the death is the submission's fault.</summary>
    public bool IsSubmissionFault => HasStarted && Status switch
    {
        ChildExit.Memory or ChildExit.Done => true,
        ChildExit.Failed or ChildExit.Killed or ChildExit.Terminated => false,
        _ => MessagesThatBlameCode.Any(message => Output.Contains(message, StringComparison.Ordinal)),
    };

    /// <summary>Whether another program or the operating system killed the process after it had started.</summary>
    public bool IsKilled => HasStarted && Status is ChildExit.Killed or ChildExit.Terminated;

    /// <summary>Builds the error message for a death that is not the submission's fault, with advice on what to check.</summary>
    /// <param name="name">What to call the process, such as "the compiler".</param>
    public string Explain(string name)
    {
        var (what, fix) = (HasStarted, IsKilled, Status) switch
        {
            (false, _, _) => ("can't start on this machine", "check the installation of .NET and of the grader"),
            (_, true, _) => ("was killed", "the machine may have run out of memory"),
            (_, _, ChildExit.Failed) => ("can't work on this machine", "check the installation, and the limits on processes and memory"),
            _ => ("was ended by a crash of the .NET runtime", "update .NET, or use another machine"),
        };
        string printed = Output.Trim() is { Length: > 0 } text ? $". It printed:\n{text[..Math.Min(text.Length, QuotedLengthMax)]}" : "";
        return $"{name} {what} (exit status {Status}). This is not the submission's fault; {fix}{printed}";
    }
}

/// <summary>Exit statuses of a child process.</summary>
internal static class ChildExit
{
    /// <summary>A normal exit.</summary>
    /// <remarks>If the grader was still waiting for an answer, the submission is assumed to have ended the process.</remarks>
    public const int Done = 0;

    /// <summary>The child ended itself because its heap reached the limit that the grader had set.</summary>
    public const int Memory = 86;

    /// <summary>The child ended itself because the grader's own code failed, for example because it couldn't start a thread or load an
    /// assembly.</summary>
    public const int Failed = 87;

    /// <summary>The system killed the process (SIGKILL), usually because the machine ran out of memory.</summary>
    /// <remarks>Death by a signal is reported as 128 plus the signal's number. A submission that uses too much memory reaches the heap's
    /// limit instead, which gives <see cref="Memory"/>.</remarks>
    public const int Killed = 128 + 9;

    /// <summary>Another program ended the process (SIGTERM), as some do when memory runs low.</summary>
    public const int Terminated = 128 + 15;
}
