using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Injects faults at random moments, and ends each after a while.</summary>
/// <remarks>The next fault waits until the service has answered, to measure how long each fault stopped it, and then for a random rest.
/// Servers may still be down or catching up at that time, but a fault leaves at least <see cref="WorkingMin"/> members working, unless it
/// kills all at once. A service with a <see cref="Deployment.Recovery"/> is spared more: it has one fault at a time, it gets that time
/// after each, and its servers are not killed together.</remarks>
/// <param name="deployment">The faults that the service promises to survive.</param>
/// <param name="kinds">The kinds of faults to inject, without <see cref="FaultKind.Members"/>.</param>
internal sealed class FaultInjector(RunningService service, Deployment deployment, IReadOnlyList<FaultKind> kinds, LoadRecord record)
{
    private const int KillsPerKillOfAll = 6;

    private static readonly TimeSpan RestMax = TimeSpan.FromMilliseconds(1000);
    private static readonly TimeSpan FaultDurationMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FaultDurationMax = TimeSpan.FromMilliseconds(1500);
    private static readonly TimeSpan CrashCheckPeriod = TimeSpan.FromSeconds(1);

    private readonly Random _random = new();

    // The faults that have begun and not ended, by the times at which they end.
    private readonly PriorityQueue<InjectedFault, TimeSpan> _active = new();
    private readonly HashSet<int> _hit = [];
    private TimeSpan _nextCrashCheck;

    // The time at which the next fault is due; null until the service has answered after the last one.
    private TimeSpan? _restEnd;

    /// <summary>The servers that have a fault now.</summary>
    public IReadOnlySet<int> Hit => _hit;

    /// <summary>Ends faults that are over, and sometimes injects a new one.</summary>
    public void Step()
    {
        var now = record.Elapsed;
        if (_active.TryPeek(out _, out var end) && end <= now) End(_active.Dequeue());
        RestartFailed(now);
        if (kinds.Count == 0 || !record.IsAnswered) return;

        // The time to recover begins only when no fault is left, so until then the rest starts again at each step.
        bool mustStillRecover = NeedsRecovery && _hit.Count > 0;
        if (_restEnd is null || mustStillRecover)
            _restEnd = now + (deployment.Recovery ?? TimeSpan.Zero) + (_random.NextDouble() * RestMax);
        else if (_restEnd <= now && Draw() is { } drawn)
            Begin(drawn);
    }

    private bool NeedsRecovery => deployment.Recovery is not null;

    /// <summary>The number of members that must keep working: usually a majority.</summary>
    private int WorkingMin
    {
        get
        {
            // A group of one or two has no majority to keep.
            int members = service.Members.Count;
            if (members < 3) return 0;
            return NeedsRecovery ? 1 : (members / 2) + 1;
        }
    }

    // Draws a fault; null if that fault is not allowed now. If a leader is working, the chance to hit one is at least a half.
    private InjectedFault? Draw()
    {
        var kind = kinds[_random.Next(kinds.Count)];
        int[] working = [.. service.Working.Intersect(service.Members).Except(_hit)];
        int[] leaders = [.. service.Leaders.Intersect(working)];
        bool hasActiveCut = _active.UnorderedItems.Any(active => active.Element.Kind == FaultKind.Cut);
        // This comes first, because a refused fault is drawn again at once. Otherwise each wait would end in a kill of all servers.
        if (working.Length <= WorkingMin || (kind == FaultKind.Cut && hasActiveCut)) return null;
        bool killsAll = kind == FaultKind.Kill && !NeedsRecovery && _random.Next(KillsPerKillOfAll) == 0;
        if (killsAll)
            return new InjectedFault(kind, [.. service.Servers.Except(service.Down)], leaders.Length > 0, record.Elapsed) { HitAll = true };
        int[] from = leaders.Length > 0 && _random.Next(2) == 0 ? leaders : working;
        int server = from[_random.Next(from.Length)];
        return new InjectedFault(kind, [server], leaders.Contains(server), record.Elapsed) { HitAll = service.Servers.Count == 1 };
    }

    private void Begin(InjectedFault fault)
    {
        try
        {
            Inject(fault);
        }
        catch (InputException)
        {
            // The server has ended by itself in the meantime.
            return;
        }

        _hit.UnionWith(fault.Servers);
        _restEnd = null;
        record.AddFault(fault with { At = record.Elapsed });
        _active.Enqueue(fault, record.Elapsed + FaultDurationMin + (_random.NextDouble() * (FaultDurationMax - FaultDurationMin)));
    }

    private void Inject(InjectedFault fault)
    {
        if (fault.Kind == FaultKind.Kill) service.Kill(fault.Servers);
        else if (fault.Kind == FaultKind.Pause) service.Pause(fault.Servers);
        else service.Isolate(fault.Servers);
    }

    private void End(InjectedFault fault)
    {
        _hit.ExceptWith(fault.Servers);
        if (fault.Kind == FaultKind.Cut) service.Heal();
        else service.Restore(fault.Servers);
    }

    // A server that crashed by itself restarts like one that was killed.
    private void RestartFailed(TimeSpan now)
    {
        if (now < _nextCrashCheck) return;
        _nextCrashCheck = now + CrashCheckPeriod;
        service.Restore(service.Down.Except(_hit));
    }
}
