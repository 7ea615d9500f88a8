using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The sum of a scenario's trials in a soak. Its counts don't depend on their order, and it doesn't grow.</summary>
internal sealed class SoakTally
{
    private const int ShownMax = 5;

    private readonly Lock _lock = new();
    private readonly SortedSet<string> _firstFailures = new(StringComparer.Ordinal);
    private readonly Dictionary<(string What, long Limit, bool IsTime), Margin> _worst = [];
    private readonly SortedDictionary<string, long> _situations = new(StringComparer.Ordinal);
    private readonly SortedDictionary<EarlyEnd, long> _largeTrials = [];
    private readonly SortedDictionary<string, (long Trials, ulong Seed)> _advice = new(StringComparer.Ordinal);
    private (TimeSpan Time, ulong Seed) _slowest;
    private TrialTally _trials = TrialTally.Empty;
    private bool _hasUncheckedHistory;

    /// <summary>Whether all trials have passed. A scenario has none if it can't run on the requested number of servers.</summary>
    public bool HavePassed => _trials.Count == 0 || VerdictRule.AllMustPass.Judge(_trials) == Verdict.Passed;

    /// <summary>The lowest seed whose plan has a step that can't be read; null if there is none.</summary>
    public ulong? UnreadableSeed { get; private set; }

    /// <summary>Adds a trial, and the real time that it took; any thread may call it.</summary>
    public void Add(TrialResult result, TimeSpan time)
    {
        lock (_lock)
        {
            _trials = _trials.Add(result);
            _hasUncheckedHistory |= result.Run.HasUncheckedHistory;
            if (result.Run.Search is { HasUnreadableStep: true }) UnreadableSeed = Math.Min(UnreadableSeed ?? result.Seed, result.Seed);
            if (time > _slowest.Time) _slowest = (time, result.Seed);
            if (result.Verdict != Verdict.Passed)
                _firstFailures.Add($"{Seeds.Format(result.Seed)} {result.Verdict}: {result.Run.Failure?.Reason ?? result.Run.Inconclusive}");
            if (_firstFailures.Count > ShownMax) _firstFailures.Remove(_firstFailures.Last());
            if (result.Run.Advice?.Rule is { } rule)
            {
                var (trials, seed) = _advice.GetValueOrDefault(rule, (0, result.Seed));
                _advice[rule] = (trials + 1, Math.Min(seed, result.Seed));
            }

            foreach (var (situation, isReached) in result.Run.Search?.Situations ?? new Dictionary<string, bool>())
                _situations[situation] = _situations.GetValueOrDefault(situation) + (isReached ? 1 : 0);
            if (result.Run.Search is { IsLarge: true, EarlyEnd: var end })
                _largeTrials[end] = _largeTrials.GetValueOrDefault(end) + 1;
            foreach (var margin in result.Run.Margins)
            {
                var limit = (margin.What, margin.Limit, margin.IsTime);
                if (!_worst.TryGetValue(limit, out var worst) || margin.Used > worst.Used) _worst[limit] = margin;
            }
        }
    }

    /// <summary>Prints how many trials passed, the first failures, the advice, the worst value of each limit, and the situations.</summary>
    public void Print(TextWriter output, string scenario, TimeSpan time)
    {
        lock (_lock)
        {
            output.WriteLine($"{scenario}: {_trials.Passed:N0} of {_trials.Count:N0} passed in {time.TotalSeconds:N1} s");
            foreach (string failure in _firstFailures) output.WriteLine($"  {failure}");
            if (_hasUncheckedHistory)
                output.WriteLine("  WARNING: a trial that stops early may hide wrong answers; give ClientHistory a model, or register your own history check with World.AtAnyEnd");
            foreach (var (rule, (trials, seed)) in _advice)
                output.WriteLine($"  trials that broke the advisory rule {rule}: {trials:N0}, such as {Seeds.Format(seed)}");
            // A soak has no time limit, but a grade reports a very slow trial as a hang.
            string limit = $"a grade allows {TimeLimits.Trial.TotalSeconds} s of processor time";
            if (_trials.Count > 0) output.WriteLine($"  slowest trial: {Seeds.Format(_slowest.Seed)} took {_slowest.Time.TotalSeconds:N1} s; {limit}");
            foreach (var (end, trials) in _largeTrials)
                output.WriteLine($"  large trials that {Describe(end)}: {trials:N0}");
            foreach (var margin in _worst.Values.OrderBy(margin => margin.What, StringComparer.Ordinal).ThenBy(margin => margin.Limit))
                Print(output, margin);
            foreach (var (situation, trials) in _situations.OrderByDescending(situation => situation.Value))
                output.WriteLine(trials == 0 ? $"  NEVER reached: {situation}" : $"  reached in {trials,9:N0} trials ({100.0 * trials / _trials.Count,5:N1} %)  {situation}");
        }
    }

    private static string Describe(EarlyEnd end) => end switch
    {
        EarlyEnd.Cap => "stopped unchecked at the work limit",
        EarlyEnd.Budget => "stopped unchecked at a budget",
        EarlyEnd.SimulationLimit => "stopped unchecked at the limit on events or steps",
        EarlyEnd.Undecided => "could not be decided",
        _ => "were checked to their end",
    };

    private static void Print(TextWriter output, Margin margin)
    {
        string factor = margin.Used == 0 ? "" : $" ({(double)margin.Limit / margin.Used:N1} x)";
        output.WriteLine($"  worst {Show(margin.Used),12} of {Show(margin.Limit),12}{factor}  {margin.What}");

        string Show(long value) => margin.IsTime ? $"{value / (double)TimeSpan.TicksPerSecond:N3} s" : $"{value:N0}";
    }
}
