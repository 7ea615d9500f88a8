using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Gives all nodes the same clock in some trials of a <i>search</i> (a scenario with random steps), to expose ids and random seeds
/// that a submission derives from the time.</summary>
/// <remarks>
/// <para>Each simulated clock normally has its own offset, so such values would almost never collide. Equal clocks are a step of the
/// trial's <i>plan</i>, its list of steps. So shrinking, which reruns a failed trial with fewer steps, can tell whether the failure needs
/// equal clocks.</para>
/// <para>Unlike other steps, this one can't wait until the plan runs: a scenario may start its nodes earlier, and their constructors can
/// read the clock. So <see cref="Prepare"/> looks ahead to see whether the plan will have the step, and the step itself is only a
/// marker.</para>
/// </remarks>
internal static class EqualClocks
{
    /// <summary>The text of the step. Saved plans contain it, so it must not change.</summary>
    public const string Step = "all clocks agree from the start";

    // The share of generated plans that have the step. The other trials are needed for bugs that show only if clocks differ.
    private const int PercentOfPlans = 16;

    /// <summary>Whether the trial's plan has the step, or will have it once it is generated.</summary>
    /// <remarks>A run's <i>schedule</i>, if it has one, says which faults and steps may happen. Unless it allows all steps, it lists a
    /// fixed plan, and that plan decides. Otherwise the seed decides. <c>RandomFor</c> starts the same sequence each time, so all calls of
    /// this method agree.</remarks>
    public static bool IsPlanned(World world) =>
        world.Kernel.DeviationFilter?.Schedule is { } schedule && !schedule.AllowsAll(PlanStep.Kind)
        ? IsIn(schedule)
        : world.RandomFor("equal clocks").Next(100) < PercentOfPlans;

    public static bool IsIn(Schedule plan) => PlanStep.In(plan.Keys ?? []).Any(step => step.Text == Step);

    /// <summary>Makes the clocks agree if the plan has the step. Call it before the nodes run, because a node that has run keeps its
    /// clock.</summary>
    public static void Prepare(World world)
    {
        if (IsPlanned(world))
            world.MakeClocksAgree();
    }
}
