using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Measures which ordered pairs of <see cref="Stress"/>es (kinds of fault or load) a trial has covered, so that <c>labs soak</c>
/// can show a lab's author the combinations that were never tested.</summary>
/// <remarks>The pair (A, B) is covered if B begins during A or shortly after it, on any node. This class works from the timeline of the
/// faults and calls that really happened, so it also finds pairs that arose by chance, outside the <see cref="Pairs"/> strategy.</remarks>
internal sealed class PairCoverageMeter(MoveContext context)
{
    // "Shortly after" means within this many of the lab's timeouts.
    private const int GapTimeouts = 4;

    private readonly World _world = context.Search.World;

    private TimeSpan LongTime => Stress.LongTimeouts * context.Declared.Timeout;

    /// <summary>Adds the covered pairs to the run's notes, unless the run keeps no timeline. Call it after the last random step.</summary>
    public void RecordCoveredPairs()
    {
        if (context.Search.Faults.FaultLog is not { } timeline)
            return;
        // For each stress, the names of those that followed it. Every allowed stress gets a key, which tells the report what was possible.
        var followers = Stress.AllowedIn(context).ToDictionary(stress => stress.Name, _ => new HashSet<string>());
        var episodes = Episodes(timeline).Where(one => followers.ContainsKey(one.Stress.Name)).OrderBy(one => one.Start).ToList();
        foreach (var (index, first) in episodes.Index())
        {
            var latestStart = first.End + (GapTimeouts * context.Declared.Timeout);
            var followingEpisodes = episodes.Skip(index + 1).TakeWhile(second => second.Start <= latestStart);
            followers[first.Stress.Name].UnionWith(followingEpisodes.Select(second => second.Stress.Name));
        }

        var pairs = followers.ToDictionary(first => first.Key, IReadOnlyList<string> (first) => [.. first.Value]);
        _world.UpdateSearch(notes => notes with { Pairs = pairs });
    }

    // Finds the long runs of consecutive calls at the same node.
    private static IEnumerable<Episode> Bursts(List<FaultLogEntry> entries)
    {
        int start = 0;
        for (int next = 1; next <= entries.Count; next++)
        {
            if (next < entries.Count && entries[next].Node == entries[start].Node)
                continue;
            if (next - start >= Stress.ManyCountMin)
                yield return new Episode(Stress.ManyRequests, entries[start].Start, entries[next - 1].Start);
            start = next;
        }
    }

    private List<Episode> Episodes(List<FaultLogEntry> timeline)
    {
        // An entry without a fault is a call, and its Amount is the length of its longest string.
        var calls = timeline.FindAll(entry => entry.Harm == Harm.None);
        var longTexts = calls.Where(call => call.Amount >= Stress.LongTextLength);
        return
        [
            .. timeline.Where(entry => entry.Harm != Harm.None).Select(OfFault),
            .. Bursts(calls),
            .. longTexts.Select(call => new Episode(Stress.LongText, call.Start, call.Start)),
            .. IdleTimes(timeline),
        ];
    }

    // Classifies a fault. For a loss, Amount is the number of further losses in a row. For a clock jump, it is the signed seconds.
    private Episode OfFault(FaultLogEntry fault)
    {
        var end = fault.End ?? _world.Now;
        bool isLong = end - fault.Start >= LongTime;
        var stress = fault.Harm switch
        {
            Harm.Lose => fault.Amount >= Stress.ManyCountMin ? Stress.ManyLosses : Stress.Loss,
            Harm.Jump => fault.Amount < 0 ? Stress.JumpBack : Stress.JumpAhead,
            Harm.Drift or Harm.Stop => Stress.All.First(one => one.Fault == fault.Harm),
            _ => Stress.All.First(one => one.Fault == fault.Harm && one.IsLong == isLong),
        };
        return new Episode(stress, fault.Start, end);
    }

    // Finds the long gaps in which no call and no fault begins.
    private IEnumerable<Episode> IdleTimes(List<FaultLogEntry> timeline)
    {
        TimeSpan[] times = [TimeSpan.Zero, .. timeline.Select(entry => entry.Start), _world.Now];
        var gaps = times.Zip(times.Skip(1), (start, end) => new Episode(Stress.Idleness, start, end));
        return gaps.Where(gap => gap.End - gap.Start >= LongTime);
    }

    // One occurrence of a stress.
    private sealed record Episode(Stress Stress, TimeSpan Start, TimeSpan End);
}
