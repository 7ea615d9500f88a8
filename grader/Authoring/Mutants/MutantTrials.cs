using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The trials of one mutant, divided into shares for several workers.</summary>
internal sealed class MutantTrials(MutantPlan plan, CompiledMutant mutant, int shares)
{
    private const int RecountFactor = 4;

    private readonly int[] _planned = [.. plan.Scenarios.Select(plan.TrialsOf)];
    private readonly List<(int Trial, TrialResult Result)>[] _results =
        [.. plan.Scenarios.Select(_ => new List<(int Trial, TrialResult Result)>())];

    private readonly long[] _ticks = new long[plan.Scenarios.Count];
    private readonly bool[] _isDropped = new bool[plan.Scenarios.Count];
    private readonly bool[] _isLost = new bool[plan.Scenarios.Count];
    private readonly TrialTally[] _tallies = [.. plan.Scenarios.Select(_ => TrialTally.Empty)];
    private readonly int[] _costly = new int[plan.Scenarios.Count];
    private bool _isNarrowed;
    private bool _hasPassedOther;
    private int _done;
    private volatile bool _isDead;

    /// <summary>Runs a share of the scenarios.</summary>
    /// <returns>The mutant's result if this was the last share to end; null otherwise.</returns>
    public MutantResult? Run(int share, Func<WorkerJob, TrialRequest, TrialResult> run, Action tried)
    {
        foreach (var (scenario, trial) in Order().Where(next => ShareOf(next.Scenario) == share))
        {
            if (trial >= MutantPlan.FirstTrials && plan.Best is { } best && !_isNarrowed) KeepOnly(best);
            if (IsNeeded(scenario, trial)) Try(scenario, trial, run);
            tried();
        }

        foreach (int scenario in Enumerable.Range(0, _planned.Length).Where(index => ShareOf(index) == share)) Recount(scenario, run);
        return Interlocked.Increment(ref _done) == shares ? Combine() : null;
    }

    // A few failures often miss their percentage by chance, so a larger sample decides. The mutant must have died without it.
    private void Recount(int index, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        if (_tallies[index].Failed == 0 || !_isLost[index] || !IsTooRare(index)) return;
        int first = _planned[index];
        _planned[index] *= RecountFactor;
        for (int trial = first; trial < _planned[index] && IsNeeded(index, trial); trial++) Try(index, trial, run);
    }

    // A stub tries the other scenarios of its part only until it passes one. Which of them run must not depend on the number of shares.
    private int ShareOf(int index) => IsOtherOfStub(index) ? 0 : index % shares;

    private bool IsOtherOfStub(int index) => mutant.Demands?.Others.Contains(plan.Scenarios[index].Name) == true;

    // One trial of each scenario, then the second of each, because most mutants fail early in some scenario. If only the first failure
    // matters, all trials of the scenario that is known to show the bug come before them.
    private IEnumerable<(int Scenario, int Trial)> Order() =>
        Enumerable.Range(0, plan.Scenarios.Count)
            .SelectMany(scenario => Enumerable.Range(0, plan.TrialsOf(plan.Scenarios[scenario])), (scenario, trial) => (scenario, trial))
            .OrderByDescending(next => plan.StopsAtDeath && plan.Scenarios[next.scenario] == mutant.ShownIn)
            .ThenBy(next => next.trial);

    private bool IsNeeded(int index, int trial)
    {
        var scenario = plan.Scenarios[index];
        if (_isDropped[index] || _costly[index] >= ScenarioProgress.CostlyMax)
            return false;

        if (IsOtherOfStub(index))
            return trial == 0 && !_hasPassedOther;

        if (mutant.Demands is { } stub)
            return stub.MustLose.Contains(scenario.Name) ? !_isLost[index] : trial == 0 && stub.MustPass.Contains(scenario.Name);

        bool isDecided = plan.StopsAtDeath && _isDead;
        return !isDecided || IsTooRare(index);
    }

    private bool IsTooRare(int index) => _tallies[index].Failed < FailuresMin(index);

    private int FailuresMin(int index)
    {
        var scenario = plan.Scenarios[index];
        if (mutant.Mutant.Share is not { } share || scenario != mutant.ShownIn)
            return 0;

        bool wasGivenUp = _costly[index] >= ScenarioProgress.CostlyMax;
        return share.FailuresMin(wasGivenUp ? _results[index].Count : _planned[index]);
    }

    private void Try(int index, int trial, Func<WorkerJob, TrialRequest, TrialResult> run)
    {
        var scenario = plan.Scenarios[index];
        ulong seed = Seeds.Derive(plan.BaseSeed, scenario.SeedName, trial);
        long start = Stopwatch.GetTimestamp();
        var result = run(mutant.Submission.Job, new TrialRequest(scenario.Name, trial, seed) { Probing = Probing.Never });
        _ticks[index] += Stopwatch.GetElapsedTime(start).Ticks;
        _results[index].Add((trial, result));
        if (IsOtherOfStub(index) && result.Verdict == Verdict.Passed) _hasPassedOther = true;
        if (FailureReport.IsLeftOut(scenario, result)) return;
        if (ScenarioProgress.IsCostly(result)) _costly[index]++;
        _tallies[index] = _tallies[index].Add(result);
        long trialsLeft = _planned[index] - _tallies[index].Count;
        var verdict = VerdictRule.OfGrade(scenario).Judge(_tallies[index], trialsLeft);
        _isLost[index] = verdict != Verdict.Passed;
        if (verdict == Verdict.Failed) _isDead = true;
    }

    private void KeepOnly(int best)
    {
        _isNarrowed = true;
        var bad = Enumerable.Range(0, _results.Length)
            .Where(index => _results[index].Exists(result => result.Result.Verdict == Verdict.Failed))
            .OrderByDescending(index => _results[index].Count(result => result.Result.Verdict == Verdict.Failed))
            .Take(best)
            .ToHashSet();
        // If no scenario has failed yet, all of them continue.
        if (bad.Count == 0) return;
        for (int index = 0; index < _isDropped.Length; index++) _isDropped[index] = !bad.Contains(index) && FailuresMin(index) == 0;
    }

    private MutantResult Combine()
    {
        var tests = plan.Scenarios.Select((scenario, i) => Scoring.Combine(scenario, _results[i], mutant.Submission.Replay));
        var exceptions =
            from scenario in plan.Scenarios.Index()
            from trial in _results[scenario.Index]
            where trial.Result.UncheckedCause == UncheckedCause.SuiteException
            select (scenario.Item.Name, trial.Result);
        return new MutantResult(mutant.Mutant, [.. tests], [.. _ticks.Select(TimeSpan.FromTicks)])
        {
            Tallies = plan.Scenarios.Select(scenario => scenario.Name).Zip(_tallies).ToDictionary(),
            SuiteExceptions = [.. exceptions],
            Demands = mutant.Demands,
            FailuresMin = plan.Scenarios.Index().ToDictionary(scenario => scenario.Item.Name, scenario => FailuresMin(scenario.Index)),
        };
    }
}
