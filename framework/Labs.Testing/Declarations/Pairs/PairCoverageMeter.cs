using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Measures which ordered pairs of <see cref="Stress"/>es (kinds of fault or load) a trial has covered, so that <c>labs soak</c>
/// can show a lab's author the combinations that were never tested.</summary>
/// <remarks>The pair (A, B) is covered if B begins during A or shortly after it, on any node. This class works from the log of the faults
/// and client calls that really happened, which is ordered by start time. So it finds not only the pairs that the <see cref="Pairs"/>
/// strategy injects on purpose, but also those that arose by chance. It only observes, so a change here can't affect a trial.</remarks>
internal sealed class PairCoverageMeter(MoveContext context)
{
    // "Shortly after" means within this many timeouts. Declared.Timeout is the time after which a typical solution gives up on a node.
    private const int GapTimeouts = 4;

    private readonly World _world = context.Search.World;

    private TimeSpan LongTime => Stress.LongTimeouts * context.Declared.Timeout;

    /// <summary>Stores the covered pairs in the trial's result, as <c>SearchNotes.Pairs</c>.</summary>
    /// <remarks>Call it after the last random step. Only some runs, such as the searches of <c>labs soak</c>, keep a fault log.</remarks>
    public void RecordCoveredPairs()
    {
        if (context.Search.Faults.FaultLog is not { } faultLog)
            return;
        // Maps each stress to the stresses that followed it. Every allowed stress gets a key, which tells the report what was possible.
        var followers = Stress.AllowedIn(context).ToDictionary(stress => stress.Name, _ => new HashSet<string>());
        var episodes = Episodes(faultLog).Where(one => followers.ContainsKey(one.Stress.Name)).OrderBy(one => one.Start).ToList();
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

    private List<Episode> Episodes(List<FaultLogEntry> faultLog)
    {
        // Harm is an entry's kind of fault. An entry with Harm.None is a call, and its Amount is the length of its longest string.
        var calls = faultLog.FindAll(entry => entry.Harm == Harm.None);
        var longTexts = calls.Where(call => call.Amount >= Stress.LongTextLength);
        return
        [
            .. faultLog.Where(entry => entry.Harm != Harm.None).Select(EpisodeOf),
            .. Bursts(calls),
            .. longTexts.Select(call => new Episode(Stress.LongText, call.Start, call.Start)),
            .. IdleTimes(faultLog),
        ];
    }

    // Classifies a fault. For a loss, Amount is the number of further losses in a row. For a clock jump, it is the signed seconds.
    // A kind of fault without a case of its own needs a short and a long variant in Stress.All, or First throws.
    private Episode EpisodeOf(FaultLogEntry fault)
    {
        // End is null if the fault still lasts.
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
    private IEnumerable<Episode> IdleTimes(List<FaultLogEntry> faultLog)
    {
        TimeSpan[] times = [TimeSpan.Zero, .. faultLog.Select(entry => entry.Start), _world.Now];
        var gaps = times.Zip(times.Skip(1), (start, end) => new Episode(Stress.Idleness, start, end));
        return gaps.Where(gap => gap.End - gap.Start >= LongTime);
    }

    // One occurrence of a stress.
    private sealed record Episode(Stress Stress, TimeSpan Start, TimeSpan End);
}
