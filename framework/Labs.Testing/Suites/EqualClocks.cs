using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The step of a search that gives all nodes the same clock.</summary>
/// <remarks>It takes effect before the plan begins, because a scenario may start its nodes before its search, and a constructor can read
/// the clock.</remarks>
internal static class EqualClocks
{
    public const string Step = "all clocks agree from the start";

    // The other trials are needed for bugs that show only if clocks differ.
    private const int Percent = 16;

    /// <summary>Whether the plan of a trial has the step, or will have it when it is drawn.</summary>
    public static bool IsPlanned(World world) => world.Kernel.Deviations?.Schedule is { } schedule && !schedule.AllowsAll(PlanStep.Kind)
        ? IsIn(schedule)
        : world.RandomFor("equal clocks").Next(100) < Percent;

    public static bool IsIn(Schedule plan) => PlanStep.In(plan.Keys ?? []).Any(step => step.Text == Step);

    public static void Prepare(World world)
    {
        if (IsPlanned(world))
            world.MakeClocksAgree();
    }
}
