using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the pairs of stresses that have met in a trial, whichever strategy has drawn it.</summary>
internal sealed class PairLog(MoveContext context)
{
    // A stress that begins within this many timeouts after the end of another comes just after it.
    private const int GapTimeouts = 4;

    private readonly World _world = context.Search.World;

    private TimeSpan LongTime => Stress.LongTimeouts * context.Declared.Timeout;

    /// <summary>Adds the pairs to the notes of a run that keeps its timeline. Call it at the end of the plan.</summary>
    public void Note()
    {
        if (context.Search.Faults.Timeline is not { } timeline)
            return;
        var followers = Stress.AllowedIn(context).ToDictionary(stress => stress.Name, _ => new HashSet<string>());
        var episodes = Episodes(timeline).Where(one => followers.ContainsKey(one.Stress.Name)).OrderBy(one => one.Start).ToList();
        foreach (var (index, first) in episodes.Index())
        {
            var latest = first.End + (GapTimeouts * context.Declared.Timeout);
            var seconds = episodes.Skip(index + 1).TakeWhile(second => second.Start <= latest);
            followers[first.Stress.Name].UnionWith(seconds.Select(second => second.Stress.Name));
        }

        var pairs = followers.ToDictionary(first => first.Key, IReadOnlyList<string> (first) => [.. first.Value]);
        _world.UpdateSearch(notes => notes with { Pairs = pairs });
    }

    // A burst is many calls in a row at one node.
    private static IEnumerable<Episode> Bursts(List<TimelineEntry> entries)
    {
        int start = 0;
        for (int next = 1; next <= entries.Count; next++)
        {
            if (next < entries.Count && entries[next].Node == entries[start].Node)
                continue;
            if (next - start >= Stress.Many)
                yield return new Episode(Stress.ManyRequests, entries[start].Start, entries[next - 1].Start);
            start = next;
        }
    }

    private List<Episode> Episodes(List<TimelineEntry> timeline)
    {
        var calls = timeline.FindAll(entry => entry.Harm == Harm.None);
        var longTexts = calls.Where(call => call.Amount >= Stress.LongLetters);
        return
        [
            .. timeline.Where(entry => entry.Harm != Harm.None).Select(OfFault),
            .. Bursts(calls),
            .. longTexts.Select(call => new Episode(Stress.LongText, call.Start, call.Start)),
            .. IdleTimes(timeline),
        ];
    }

    private Episode OfFault(TimelineEntry fault)
    {
        var end = fault.End ?? _world.Now;
        bool isLong = end - fault.Start >= LongTime;
        var stress = fault.Harm switch
        {
            Harm.Lose => fault.Amount >= Stress.Many ? Stress.ManyLosses : Stress.Loss,
            Harm.Jump => fault.Amount < 0 ? Stress.JumpBack : Stress.JumpAhead,
            Harm.Drift or Harm.Stop => Stress.All.First(one => one.Fault == fault.Harm),
            _ => Stress.All.First(one => one.Fault == fault.Harm && one.IsLong == isLong),
        };
        return new Episode(stress, fault.Start, end);
    }

    // In an idle time, no call and no fault begins.
    private IEnumerable<Episode> IdleTimes(List<TimelineEntry> timeline)
    {
        TimeSpan[] times = [TimeSpan.Zero, .. timeline.Select(entry => entry.Start), _world.Now];
        var gaps = times.Zip(times.Skip(1), (start, end) => new Episode(Stress.Idleness, start, end));
        return gaps.Where(gap => gap.End - gap.Start >= LongTime);
    }

    private sealed record Episode(Stress Stress, TimeSpan Start, TimeSpan End);
}
