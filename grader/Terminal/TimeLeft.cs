using System.Diagnostics;

namespace Labs.Grader.Terminal;

/// <summary>Estimates how much longer it will take to grade the submissions of a whole class.</summary>
/// <remarks>The estimate assumes that each remaining submission takes the average time so far. Submissions that needed no grading are left
/// out of that average, because they would make it too optimistic.</remarks>
/// <param name="count">The total number of submissions.</param>
/// <param name="kept">How many of them are done from the start, because their results from an earlier run are reused.</param>
internal sealed class TimeLeft(int count, int kept)
{
    private static readonly TimeSpan EstimateInterval = TimeSpan.FromMinutes(1);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private TimeSpan _lastEstimateAt;
    private int _graded;
    private int _skipped = kept;

    /// <summary>Notes that one of the remaining submissions is finished.</summary>
    /// <param name="isQuick">Whether it took no time, because it already had a result or could not run.</param>
    /// <returns>A progress message to print; null if the last message is too recent, or there is nothing to estimate.</returns>
    public string? RecordFinished(bool isQuick)
    {
        if (isQuick) _skipped++;
        else _graded++;
        int left = count - _skipped - _graded;
        if (left == 0 || _graded == 0 || _watch.Elapsed - _lastEstimateAt < EstimateInterval) return null;
        _lastEstimateAt = _watch.Elapsed;
        return $"{_graded + _skipped} of {count} are done, about {InWords(_watch.Elapsed / _graded * left)} left.";
    }

    /// <summary>Formats a duration coarsely, as suits an estimate: "1 min", "45 min" or "2 h 10 min".</summary>
    public static string InWords(TimeSpan time) => time switch
    {
        { TotalMinutes: < 1.5 } => "1 min",
        { TotalMinutes: < 90 } => $"{time.TotalMinutes:0} min",
        _ => $"{(int)time.TotalHours} h {time.Minutes / 10 * 10} min",
    };
}
