namespace Labs.Grader.Processes;

/// <summary>A pool of idle child processes, which lets a program that runs many commands, such as the grader's tests, reuse them.</summary>
/// <remarks>A new process needs one or two seconds to start and warm up. The pool is off by default, so a real grading takes no process
/// from an earlier command.</remarks>
internal static class KeptProcesses
{
    private static readonly List<(object Kind, IDisposable Process)> Kept = [];

    /// <summary>Whether released processes are kept. If not, <see cref="Release"/> ends them, and the pool stays empty.</summary>
    public static bool IsOn { get; set; }

    /// <summary>Removes the most recently released process of a kind from the pool and returns it; null if there is none.</summary>
    /// <param name="kind">Any value that identifies interchangeable processes, compared with <c>Equals</c>. Processes that send different
    /// types of message (<typeparamref name="TReport"/>) must have different kinds.</param>
    /// <param name="except">Processes that the caller doesn't want to get.</param>
    public static ChildProcess<TReport>? Take<TReport>(object kind, params IEnumerable<ChildProcess<TReport>> except)
        where TReport : class
    {
        lock (Kept)
        {
            int index = Kept.FindLastIndex(kept => kept.Kind.Equals(kind) && !except.Contains(kept.Process));
            if (index < 0) return null;
            var process = (ChildProcess<TReport>)Kept[index].Process;
            Kept.RemoveAt(index);
            return process;
        }
    }

    /// <summary>Keeps a process for reuse, or ends it if the pool is off or the process is no longer usable.</summary>
    public static void Release<TReport>(ChildProcess<TReport> process, object kind)
        where TReport : class
    {
        // HasClosed means that the child's pipe has closed or has carried an invalid message.
        if (IsOn && !process.HasClosed)
            lock (Kept) Kept.Add((kind, process));
        else
            process.Dispose();
    }
}
