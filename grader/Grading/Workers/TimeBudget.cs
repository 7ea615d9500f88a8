using System.Collections.Concurrent;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A time limit for all trials of a submission together, so that a submission can't block a machine for hours with trials that
/// each stay just below their own limit.</summary>
/// <remarks>
/// <para>A normal trial is charged its processor time, which doesn't depend on the machine's load. A trial that hangs is charged its whole
/// time limit, and a trial whose process dies the wall-clock time until then. Once the budget is spent, the remaining trials fail without
/// running (<see cref="OutOfTimeResult"/>).</para>
/// <para><i>Large</i> trials, which are stress tests with many operations or much data, are charged to a separate, additional budget. So a
/// solution that is slow only with large data doesn't use up the time of the other trials.</para>
/// <para>The charges should not grow with the number of parallel workers, or the points would depend on it. The class is
/// thread-safe.</para>
/// </remarks>
internal sealed class TimeBudget(TimeSpan total)
{
    /// <summary>The total that means no limit. A grade uses <see cref="TotalFor"/> instead.</summary>
    public static readonly TimeSpan Unlimited = TimeSpan.MaxValue;

    // The budget has room for this many trials that hang, which is enough to show the problem.
    private const int HangsMax = 20;

    // The large trials get the total divided by this, on top of the total.
    private const int LargeTrialsDivisor = 3;

    // MayRunOut must warn early, because the grader reacts to it by reordering the remaining trials, which helps only if time is left.
    private const int MayRunOutDivisor = 20;

    private readonly ConcurrentDictionary<string, int> _costlyRunsByScenario = new();
    private long _spentTicks;
    private long _largeTrialTicks;

    /// <summary>Whether the main budget is spent, so that no more trials run.</summary>
    public bool IsSpent => Interlocked.Read(ref _spentTicks) >= total.Ticks;

    /// <summary>Whether the large trials' budget is spent. From then on, a trial ends early as soon as it becomes large.</summary>
    public bool IsSpentForLargeTrials => Interlocked.Read(ref _largeTrialTicks) >= total.Ticks / LargeTrialsDivisor;

    /// <summary>An early warning: whether more than a twentieth of either budget is spent, so that the rest may not be enough.</summary>
    public bool MayRunOut
    {
        get
        {
            long spent = Math.Max(Interlocked.Read(ref _spentTicks), Interlocked.Read(ref _largeTrialTicks) * LargeTrialsDivisor);
            return spent > total.Ticks / MayRunOutDivisor;
        }
    }

    /// <summary>Calculates the budget of a submission: time for some hangs, plus an allowance for each trial.</summary>
    /// <remarks>The allowance is a multiple of <c>TrialCost</c>, the mean time of a trial with the reference solution. It is at least
    /// <see cref="TimeLimits.TrialMean"/>, which also applies if the lab states no cost.</remarks>
    /// <param name="limit">The time limit of one trial.</param>
    public static TimeSpan TotalFor(Lab lab, int trials, TimeSpan limit)
    {
        var allowance = (lab.TrialCost ?? TimeSpan.Zero) * TimeLimits.TimesReference;
        return (limit * HangsMax) + ((allowance > TimeLimits.TrialMean ? allowance : TimeLimits.TrialMean) * trials);
    }

    /// <summary>Charges the cost of a run to the budget, unless the run is exempt.</summary>
    public void Charge(TrialRequest request, TrialResult result, TimeSpan cost, bool isRetry)
    {
        // A run that records its events only serves a report, and must not cost points.
        if (request.KeepTrace) return;
        if (ScenarioProgress.IsCostly(result) && !isRetry)
        {
            // A costly run was killed, died or had an endless loop. By the time the first is noticed, all other workers may be stuck in the
            // same scenario, and charging them all would punish having many workers. So only the scenario's first costly run is charged.
            // Retries, which repeat a killed trial with higher limits, are always charged.
            int costlyRuns = _costlyRunsByScenario.AddOrUpdate(request.Scenario, 1, (_, before) => before + 1);
            if (costlyRuns > 1) return;
        }

        Charge(cost, isLarge: result.Run.Search?.IsLarge == true);
    }

    public void Charge(TimeSpan time, bool isLarge) => Interlocked.Add(ref isLarge ? ref _largeTrialTicks : ref _spentTicks, time.Ticks);

    /// <summary>Creates the failed result of a trial that is not run because the budget is spent.</summary>
    public TrialResult OutOfTimeResult(TrialRequest request) => TrialResult.WithoutRun(request.Seed, new Failure(
        FailureKind.Hang,
        $"not run: earlier trials used up the {total.TotalSeconds:0} s for all trials together; "
            + "to run only one scenario, add --scenario NAME",
        At: TimeSpan.Zero));
}
