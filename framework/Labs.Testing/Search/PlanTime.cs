using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Keeps the random steps of a search (its <i>plan</i>) within the first half of the scenario's time limit, so that the second
/// half is left for the checks of progress at the end.</summary>
/// <remarks><see cref="Kernel.TimeLimit"/> is the scenario's own limit plus <see cref="Kernel.ExtraTime"/>. Because the plan gets only half
/// of that sum, giving the plan one more second means adding two. Other classes add extra time too, so only adjust it, and never reset it.
/// All times are virtual, and in ticks.</remarks>
internal static class PlanTime
{
    /// <summary>Stands in for infinity: longer than any step of a plan, but small enough to add to a time without overflow.</summary>
    public const long LongerThanAnyStep = 1_000_000 * TimeSpan.TicksPerSecond;

    private const int LimitPerPlanTime = 2;

    /// <summary>Runs the simulation for a number of ticks, but stops early if the plan's time runs out or the condition holds.</summary>
    public static void Wait(Kernel kernel, long ticks, Func<bool> mayEnd)
    {
        // A full-size run replays a saved plan exactly as written, so the time limit must not cut a wait short. The plan is therefore
        // granted the time for the whole wait in advance, and gives back what it hasn't used. Other runs are granted nothing.
        long start = kernel.Now;
        long grantedTicks = kernel.Options.IsFullSize ? ticks : 0;
        GivePlanTime(kernel, grantedTicks);
        kernel.EventLoop.RunUntil(start + Math.Min(ticks, TicksLeft(kernel)), mayEnd);
        long unusedTicks = ticks - (kernel.Now - start);
        GivePlanTime(kernel, -Math.Min(grantedTicks, unusedTicks));
    }

    /// <summary>Runs a step of unknown length without charging it to the plan, which afterwards has as much time left as before.</summary>
    public static void RunUncounted(Kernel kernel, Action step)
    {
        long start = kernel.Now;
        // Move the limit out of reach during the step. Afterwards, raise it only for the time that the step really took.
        kernel.ExtraTime += LongerThanAnyStep;
        step();
        kernel.ExtraTime -= LongerThanAnyStep;
        GivePlanTime(kernel, kernel.Now - start);
    }

    private static long TicksLeft(Kernel kernel) => Math.Max(0, (kernel.TimeLimit / LimitPerPlanTime) - kernel.Now);

    private static void GivePlanTime(Kernel kernel, long ticks) => kernel.ExtraTime += LimitPerPlanTime * ticks;
}
