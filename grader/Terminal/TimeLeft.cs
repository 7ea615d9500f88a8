using System.Diagnostics;

namespace Labs.Grader.Terminal;

/// <summary>Estimates the remaining time for a class from the time so far.</summary>
/// <param name="count">The number of submissions to grade.</param>
/// <param name="kept">The number of these that are done from the start, because their results are kept.</param>
internal sealed class TimeLeft(int count, int kept)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private TimeSpan _lastEstimate;
    private int _done;
    private int _quick = kept;

    /// <summary>Notes that one of the remaining submissions is finished.</summary>
    /// <param name="isQuick">Whether it took no time, because it already had a result or could not run.</param>
    /// <returns>The estimate to print; null most of the time.</returns>
    public string? Finished(bool isQuick)
    {
        if (isQuick) _quick++;
        else _done++;
        int left = count - _quick - _done;
        if (left == 0 || _done == 0 || _watch.Elapsed - _lastEstimate < Period) return null;
        _lastEstimate = _watch.Elapsed;
        return $"{_done + _quick} of {count} are done, about {InWords(_watch.Elapsed / _done * left)} left.";
    }

    public static string InWords(TimeSpan time) => time switch
    {
        { TotalMinutes: < 1.5 } => "1 min",
        { TotalMinutes: < 90 } => $"{time.TotalMinutes:0} min",
        _ => $"{(int)time.TotalHours} h {time.Minutes / 10 * 10} min",
    };
}
