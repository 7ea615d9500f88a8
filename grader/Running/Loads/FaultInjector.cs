using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Injects faults at random moments, and ends each after a while.</summary>
/// <remarks>The next fault waits until the service has answered, to measure how long each fault stopped it. Servers may still be down or
/// catching up at that time. A majority always keeps working, unless all servers are killed at once.</remarks>
/// <param name="service">The service.</param>
/// <param name="deployment">The faults that the service promises to survive.</param>
/// <param name="kinds">The kinds of faults to inject, without <see cref="FaultKind.Members"/>.</param>
/// <param name="record">The record of faults.</param>
internal sealed class FaultInjector(RunningService service, Deployment deployment, IReadOnlyList<FaultKind> kinds, LoadRecord record)
{
    private const int KillsPerKillOfAll = 6;

    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(1000);
    private static readonly TimeSpan FaultMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FaultMax = TimeSpan.FromMilliseconds(1500);
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private readonly Random _random = new();
    private readonly PriorityQueue<InjectedFault, TimeSpan> _active = new();
    private readonly HashSet<int> _hit = [];
    private TimeSpan _next;
    private TimeSpan _nextCheck;
    private bool _isAnswered;

    /// <summary>The servers that have a fault now.</summary>
    public IReadOnlySet<int> Hit => _hit;

    /// <summary>Ends faults that are over, and sometimes injects a new one.</summary>
    public void Step()
    {
        var now = record.Elapsed;
        if (_active.TryPeek(out var fault, out var end) && end <= now) End(_active.Dequeue());
        RestartFailed(now);
        if (kinds.Count == 0 || !record.IsAnswered) return;
        if (!_isAnswered || (deployment.Recovery is not null && _hit.Count > 0))
        {
            _isAnswered = true;
            _next = now + (deployment.Recovery ?? TimeSpan.Zero) + (_random.NextDouble() * PauseMax);
        }
        else if (_next <= now && Draw() is { } drawn)
        {
            Begin(drawn);
        }
    }

    // The minimum number of working servers. A group of one or two has no majority to keep.
    private int WorkingMin => (service.Members.Count, deployment.Recovery) switch
    {
        ( < 3, _) => 0,
        (_, not null) => 1,
        var (all, _) => (all / 2) + 1,
    };

    // Prefers the leader.
    private InjectedFault? Draw()
    {
        var kind = kinds[_random.Next(kinds.Count)];
        int[] working = [.. service.Working.Intersect(service.Members).Except(_hit)];
        int[] leaders = [.. service.Leaders.Intersect(working)];
        bool isCut = _active.UnorderedItems.Any(active => active.Element.Kind == FaultKind.Cut);
        // This comes first, because a refused fault is drawn again at once. Otherwise each wait would end in a kill of all servers.
        if (working.Length <= WorkingMin || (kind == FaultKind.Cut && isCut)) return null;
        bool isAll = kind == FaultKind.Kill && deployment.Recovery is null && _random.Next(KillsPerKillOfAll) == 0;
        if (isAll)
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
        _isAnswered = false;
        record.Add(fault with { At = record.Elapsed });
        _active.Enqueue(fault, record.Elapsed + FaultMin + (_random.NextDouble() * (FaultMax - FaultMin)));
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
        if (now < _nextCheck) return;
        _nextCheck = now + CheckPeriod;
        service.Restore(service.Down.Except(_hit));
    }
}
