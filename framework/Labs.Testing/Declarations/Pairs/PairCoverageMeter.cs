using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Notes which faults have coincided in a trial, so that <c>labs soak</c> can show a lab's author the combinations that were never
/// tested.</summary>
/// <remarks>
/// <para>It reads the log of the faults and calls that really happened, on purpose or by chance. The log is ordered by start time.</para>
/// <list type="number">
/// <item>It turns the log into <i>episodes</i>. Each is a span of time with one kind of fault or load (a <see cref="Stress"/>).</item>
/// <item>It counts the pair (A, B) as covered if an episode of B begins during an episode of A or shortly after it, on any node.</item>
/// </list>
/// <para>For example, server 0 is cut off from 0 s to 12 s, and server 1's clock is set back at 6 s. That covers the pair ("long cut",
/// "clock jumps back"), but not the reverse pair. <c>MembershipTests.A_run_notes_the_pairs_that_have_met</c> checks this case.</para>
/// <para>This class only observes, so a change here can't alter a trial's steps.</para>
/// </remarks>
internal sealed class PairCoverageMeter(MoveContext context)
{
    // "Shortly after" means within this many timeouts. It equals Moves.FailoverTime, the heuristic time that a solution needs to recover
    // from a fault. A larger value would count more pairs whose two faults never affected each other.
    private const int GapTimeouts = 4;

    private readonly World _world = context.Search.World;

    // A fault or an idle time is "long" if it lasts this time or more. A timeout is the time after which a typical solution gives up on a
    // node.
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
        foreach (var (index, earlier) in episodes.Index())
        {
            var latestStart = earlier.End + (GapTimeouts * context.Declared.Timeout);
            var followingEpisodes = episodes.Skip(index + 1).TakeWhile(later => later.Start <= latestStart);
            followers[earlier.Stress.Name].UnionWith(followingEpisodes.Select(later => later.Stress.Name));
        }

        var pairs = followers.ToDictionary(entry => entry.Key, IReadOnlyList<string> (entry) => [.. entry.Value]);
        _world.UpdateSearch(notes => notes with { Pairs = pairs });
    }

    // Finds the long runs of consecutive calls at the same node.
    private static IEnumerable<Episode> Bursts(List<FaultLogEntry> calls)
    {
        int start = 0;
        for (int next = 1; next <= calls.Count; next++)
        {
            if (next < calls.Count && calls[next].Node == calls[start].Node)
                continue;
            if (next - start >= Stress.ManyCountMin)
                yield return new Episode(Stress.ManyRequests, calls[start].Start, calls[next - 1].Start);
            start = next;
        }
    }

    private List<Episode> Episodes(List<FaultLogEntry> faultLog)
    {
        // Faults and calls share one log. A call is an entry that does no harm.
        var calls = faultLog.FindAll(entry => entry.Harm == Harm.None);
        // A call's Amount is the length of its longest string.
        var longTexts = calls.Where(call => call.Amount >= Stress.LongTextLength);
        return
        [
            .. faultLog.Where(entry => entry.Harm != Harm.None).Select(EpisodeOf),
            .. Bursts(calls),
            .. longTexts.Select(call => new Episode(Stress.LongText, call.Start, call.Start)),
            .. IdleTimes(faultLog),
        ];
    }

    // Classifies a fault. A kind of fault without a case of its own needs a short and a long variant in Stress.All, or First throws.
    private Episode EpisodeOf(FaultLogEntry fault)
    {
        // End is null if the fault still lasts.
        var end = fault.End ?? _world.Now;
        bool isLong = end - fault.Start >= LongTime;
        var stress = fault.Harm switch
        {
            // A loss's Amount is the number of further losses in a row.
            Harm.Lose => fault.Amount >= Stress.ManyCountMin ? Stress.ManyLosses : Stress.Loss,
            // A jump's Amount is its seconds, negative if the clock was set back.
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

    private sealed record Episode(Stress Stress, TimeSpan Start, TimeSpan End);
}
