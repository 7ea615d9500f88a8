namespace Labs.Grader.Processes;

/// <summary>Child processes that a finished command leaves to the next command in the same program.</summary>
/// <remarks>A process needs one or two seconds to start and warm up. Only programs that run many commands benefit, such as the grader's
/// tests. A grading never shares a process with another submission.</remarks>
internal static class KeptProcesses
{
    private static readonly List<(object Kind, IDisposable Process)> Kept = [];

    public static bool IsOn { get; set; }

    /// <summary>Takes the process of a kind that was released last, if there is one.</summary>
    /// <param name="kind">A key that must equal the one given on release.</param>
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

    /// <summary>Ends a process, or keeps it for later.</summary>
    public static void Release<TReport>(ChildProcess<TReport> process, object kind)
        where TReport : class
    {
        if (IsOn && !process.HasClosed)
            lock (Kept) Kept.Add((kind, process));
        else
            process.Dispose();
    }
}
