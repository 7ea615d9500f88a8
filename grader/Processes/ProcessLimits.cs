using Labs.Simulation;

namespace Labs.Grader.Processes;

/// <summary>The limits of a child process that compiles or unpacks one submission.</summary>
/// <param name="Processor">The processor time, which doesn't depend on the load of the machine.</param>
/// <param name="Wall">The wall-clock time for each report, in case the process waits without working.</param>
/// <param name="Memory">The largest heap, in bytes.</param>
internal sealed record ProcessLimits(TimeSpan Processor, TimeSpan Wall, long Memory)
{
    /// <summary>The default limits. Compiling a lab's solution takes 3 s and 200 MB.</summary>
    public static readonly ProcessLimits Default = new(TimeLimits.Compiler, TimeLimits.CompilerByTheClock, 768L * 1024 * 1024);
}
