namespace Labs.Grader.Commands;

/// <summary>The number of things that a command does at the same time, unless the user gives <c>--jobs</c>.</summary>
internal static class DefaultJobs
{
    /// <summary>The rule, for the help.</summary>
    public const string Rule = "one for each processor, but at most one for each GB of memory";

    // An endless loop can fill the heaps of all workers at once. They then take less than half of the memory.
    private const long JobBytes = 1L << 30;

    /// <summary>Returns the number for this machine, or for the container in which the command runs.</summary>
    public static int OfMachine() => For(Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Returns the number for a machine.</summary>
    public static int For(int processors, long memoryBytes) => (int)Math.Clamp(memoryBytes / JobBytes, 1, processors);
}
