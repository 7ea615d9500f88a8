using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The virtual time that a plan may use: the first half of the scenario's limit. The rest is for the trial's ending.</summary>
/// <remarks>So a step that must not use up the plan's time raises the limit by twice the time that it takes. The waits of the ending get
/// their own additions to <see cref="Kernel.ExtraTime"/>, for example from <see cref="SearchScale.Grow"/>.</remarks>
internal static class PlanTime
{
    /// <summary>A number of ticks that no step of a plan takes.</summary>
    public const long LongerThanAnyStep = 1_000_000 * TimeSpan.TicksPerSecond;

    private const int LimitPerPlanTime = 2;

    /// <summary>Runs the simulation for a number of ticks. It ends earlier if the plan's time is over, or the condition holds.</summary>
    public static void Wait(Kernel kernel, long ticks, Func<bool> mayEnd)
    {
        // A plan at full size gets the time of each wait in advance, and gives back what it hasn't used.
        long start = kernel.Now;
        long lent = kernel.Options.IsFullSize ? ticks : 0;
        Extend(kernel, lent);
        kernel.EventLoop.RunUntil(start + Math.Min(ticks, TicksLeft(kernel)), mayEnd);
        long unused = ticks - (kernel.Now - start);
        Extend(kernel, -Math.Min(lent, unused));
    }

    /// <summary>Does a step whose length is not known in advance, and leaves the plan as much time as it had.</summary>
    public static void RunUncounted(Kernel kernel, Action step)
    {
        long start = kernel.Now;
        // The limit is out of reach during the step.
        kernel.ExtraTime += LongerThanAnyStep;
        step();
        kernel.ExtraTime -= LongerThanAnyStep;
        Extend(kernel, kernel.Now - start);
    }

    private static long TicksLeft(Kernel kernel) => Math.Max(0, (kernel.TimeLimit / LimitPerPlanTime) - kernel.Now);

    private static void Extend(Kernel kernel, long ticks) => kernel.ExtraTime += LimitPerPlanTime * ticks;
}
