using System.Collections.Concurrent;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A time limit for all trials of a submission together, so that a submission can't block a machine for hours with trials just
/// below their own limit.</summary>
/// <remarks>A normal trial costs its processor time, which doesn't depend on the machine's load. A trial that hangs costs its whole time
/// limit, and one whose process dies the wall-clock time until then. Large trials have a further third of the time. So a
/// solution that is slow only with large data doesn't use up the time of the other trials.</remarks>
internal sealed class TimeBudget(TimeSpan total)
{
    /// <summary>No limit, for single trials that the user started. A grade replaces it with the budget of <see cref="For"/>.</summary>
    public static readonly TimeSpan Unlimited = TimeSpan.MaxValue;

    // The number of trials that may hang, which is enough to show the problem.
    private const int HangsMax = 20;

    private const int LargeTrialsDivisor = 3;

    private const int MayRunOutDivisor = 20;

    private readonly ConcurrentDictionary<string, int> _costlyByScenario = new();
    private long _spent;
    private long _spentByLargeTrials;

    public bool IsSpent => Interlocked.Read(ref _spent) >= total.Ticks;

    /// <summary>Whether the time of the large trials is used up, so that each ends as soon as it becomes large.</summary>
    public bool IsSpentForLargeTrials => Interlocked.Read(ref _spentByLargeTrials) >= total.Ticks / LargeTrialsDivisor;

    /// <summary>Whether more than a twentieth of either time is used, so that the rest may not be enough.</summary>
    public bool MayRunOut
    {
        get
        {
            long spent = Math.Max(Interlocked.Read(ref _spent), Interlocked.Read(ref _spentByLargeTrials) * LargeTrialsDivisor);
            return spent > total.Ticks / MayRunOutDivisor;
        }
    }

    /// <summary>Calculates the budget of a submission.</summary>
    /// <param name="limit">The time limit of one trial.</param>
    public static TimeSpan For(Lab lab, int trials, TimeSpan limit)
    {
        var mean = (lab.TrialCost ?? TimeSpan.Zero) * TimeLimits.TimesReference;
        return (limit * HangsMax) + ((mean > TimeLimits.TrialMean ? mean : TimeLimits.TrialMean) * trials);
    }

    /// <summary>Subtracts the cost of a run, unless only a report or further workers may have caused it.</summary>
    public void Charge(TrialRequest request, TrialResult result, TimeSpan cost, bool isRetry)
    {
        // A traced run is only for a report.
        if (request.KeepTrace) return;
        if (ScenarioProgress.IsCostly(result) && !isRetry)
        {
            // When one trial of a scenario hangs, all other workers may already be stuck in it, too.
            int costly = _costlyByScenario.AddOrUpdate(request.Scenario, 1, (_, before) => before + 1);
            if (costly > 1) return;
        }

        Charge(cost, isLarge: result.Run.Search?.IsLarge == true);
    }

    public void Charge(TimeSpan time, bool isLarge) => Interlocked.Add(ref isLarge ? ref _spentByLargeTrials : ref _spent, time.Ticks);

    /// <summary>Creates the result of a trial that can't run anymore.</summary>
    public TrialResult Refuse(TrialRequest request) => TrialResult.WithoutRun(request.Seed, new Failure(
        FailureKind.Hang,
        $"not run: earlier trials used up the {total.TotalSeconds:0} s for all trials together; "
            + "to run only one scenario, add --scenario NAME",
        TimeSpan.Zero));
}
