using Labs.Simulation;

namespace Labs.Grader.Processes;

/// <summary>The time and memory that a child process may use to compile or unpack one submission.</summary>
/// <param name="Processor">The total processor time. This is the main time limit, because it doesn't depend on the machine's load.</param>
/// <param name="Wall">The longest wall-clock wait for each message from the child, in case the child hangs without using the
/// processor.</param>
/// <param name="Memory">The heap's size limit, in bytes.</param>
internal sealed record ProcessLimits(TimeSpan Processor, TimeSpan Wall, long Memory)
{
    /// <summary>The default limits, which leave ample room: compiling a lab's solution takes 3 s and 200 MB.</summary>
    public static readonly ProcessLimits Default =
        new(Processor: TimeLimits.Compiler, Wall: TimeLimits.CompilerByTheClock, Memory: 768L * 1024 * 1024);
}
