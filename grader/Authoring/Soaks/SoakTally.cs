using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Aggregates one scenario's trials in a <i>soak</i>, a long test of a suite with a correct solution, and prints a summary for the
/// lab's author.</summary>
/// <remarks>A soak can have millions of trials, which finish on several threads in any order. So memory use must not grow with the number
/// of trials, and the counts must not depend on their order. That is why the examples of failures and warnings are those with the lowest
/// seeds, and not the first to arrive.</remarks>
internal sealed class SoakTally
{
    private const int FailuresShownMax = 5;

    private readonly Lock _lock = new();

    // A line for each of a few trials that didn't pass. The lines begin with the seed, and only those that sort first are kept.
    private readonly SortedSet<string> _shownFailures = new(StringComparer.Ordinal);

    // For each of the scenario's limits, such as the time to elect a leader, the margin of the trial that used the most of it.
    private readonly Dictionary<(string What, long Limit, bool IsTime), Margin> _worst = [];

    // For each state that the scenario's author has named as worth reaching, the number of trials that reached it, which may be 0.
    private readonly SortedDictionary<string, long> _situations = new(StringComparer.Ordinal);

    // The number of large trials (stress tests), by the reason why they ended early; None for those that ran to their end.
    private readonly SortedDictionary<EarlyEnd, long> _largeTrials = [];

    // For each advisory rule, which warns but costs no points, the number of trials that reported it, and their lowest seed.
    private readonly SortedDictionary<string, (long Trials, ulong Seed)> _advice = new(StringComparer.Ordinal);

    private (TimeSpan Time, ulong Seed) _slowest;
    private TrialTally _trials = TrialTally.Empty;

    // Whether the scenario records the clients' operations, but wouldn't check them if a trial ended early. That is the author's mistake.
    private bool _hasUncheckedHistory;

    /// <summary>Whether no trial has failed or been inconclusive.</summary>
    /// <remarks>There may be no trials at all, as when the scenario can't run on the requested number of servers.</remarks>
    public bool HavePassed => _trials.Count == 0 || VerdictRule.AllMustPass.Judge(_trials) == Verdict.Passed;

    /// <summary>The lowest seed of a trial with an unreadable step; null if there is none.</summary>
    /// <remarks>A scenario with random steps (a <i>search</i>) can save them as text, for replaying. A step is unreadable if its text can't
    /// be parsed back.</remarks>
    public ulong? UnreadableSeed { get; private set; }

    /// <summary>Adds a trial, and the wall-clock time that it took. This method is thread-safe.</summary>
    public void Add(TrialResult result, TimeSpan time)
    {
        lock (_lock)
        {
            _trials = _trials.Add(result);
            _hasUncheckedHistory |= result.Run.HasUncheckedHistory;
            if (result.Run.Search is { HasUnreadableStep: true }) UnreadableSeed = Math.Min(UnreadableSeed ?? result.Seed, result.Seed);
            if (time > _slowest.Time) _slowest = (time, result.Seed);
            if (result.Verdict != Verdict.Passed)
                _shownFailures.Add(
                    $"{Seeds.Format(result.Seed)} {result.Verdict}: {result.Run.Failure?.Reason ?? result.Run.Inconclusive}");
            if (_shownFailures.Count > FailuresShownMax) _shownFailures.Remove(_shownFailures.Last());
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

    /// <summary>Prints the summary.</summary>
    /// <param name="time">The wall-clock time for all of the scenario's trials.</param>
    public void Print(TextWriter output, string scenario, TimeSpan time)
    {
        lock (_lock)
        {
            output.WriteLine($"{scenario}: {_trials.Passed:N0} of {_trials.Count:N0} passed in {time.TotalSeconds:N1} s");
            foreach (string failure in _shownFailures) output.WriteLine($"  {failure}");
            if (_hasUncheckedHistory)
                output.WriteLine("  WARNING: a trial that stops early may hide wrong answers; give ClientHistory a model, or register your own history check with World.AtAnyEnd");
            foreach (var (rule, (trials, seed)) in _advice)
                output.WriteLine($"  trials that broke the advisory rule {rule}: {trials:N0}, such as {Seeds.Format(seed)}");
            // A soak has no time limit. But a grade reports a very slow trial as a hang, so show that limit for comparison.
            string limit = $"a grade allows {TimeLimits.Trial.TotalSeconds} s of processor time";
            if (_trials.Count > 0) output.WriteLine($"  slowest trial: {Seeds.Format(_slowest.Seed)} took {_slowest.Time.TotalSeconds:N1} s; {limit}");
            foreach (var (end, trials) in _largeTrials)
                output.WriteLine($"  large trials that {Describe(end)}: {trials:N0}");
            foreach (var margin in _worst.Values.OrderBy(margin => margin.What, StringComparer.Ordinal).ThenBy(margin => margin.Limit))
                PrintMargin(output, margin);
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

    // Prints a line such as "worst 2.000 s of 5.000 s (2.5 x)", followed by the limit's name. The factor is the headroom.
    private static void PrintMargin(TextWriter output, Margin margin)
    {
        string factor = margin.Used == 0 ? "" : $" ({(double)margin.Limit / margin.Used:N1} x)";
        output.WriteLine($"  worst {Show(margin.Used),12} of {Show(margin.Limit),12}{factor}  {margin.What}");

        string Show(long value) => margin.IsTime ? $"{value / (double)TimeSpan.TicksPerSecond:N3} s" : $"{value:N0}";
    }
}
