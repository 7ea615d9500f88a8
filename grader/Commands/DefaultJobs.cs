namespace Labs.Grader.Commands;

/// <summary>Chooses the default for <c>--jobs</c>: as many parallel jobs as the processors and the memory allow.</summary>
internal static class DefaultJobs
{
    /// <summary>The rule in words, for the help text. Keep it in step with <see cref="For"/>.</summary>
    public const string Rule = "one for each processor, but at most one for each GB of memory";

    // The memory to allow for each job. A submission with an endless loop can fill the heaps of all worker processes at once. With the
    // default WorkerLimits, each worker stays below 512 MB, so together they then still take less than half of the memory.
    private const long JobBytes = 1L << 30;

    /// <summary>Returns the number of jobs for this machine, or for the container in which the command runs.</summary>
    public static int OfMachine() => For(Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Returns the number of jobs for the given resources, which is at least 1.</summary>
    public static int For(int processors, long memoryBytes) => (int)Math.Clamp(memoryBytes / JobBytes, 1, processors);
}
