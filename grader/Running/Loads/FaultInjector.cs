using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Kills, pauses and isolates real server processes at random during a load test, and undoes each fault after a while.</summary>
/// <remarks>
/// <para>The load test measures how long each fault stops the service. So after a fault begins, the next fault waits:</para>
/// <list type="number">
/// <item>until the service answers again, which means that an operation called after the fault began has returned;</item>
/// <item>and then for a random extra delay.</item>
/// </list>
/// <para>The earlier fault may still be active by then, so faults can overlap. But a fault leaves at least <see cref="WorkingMin"/> members
/// of the replica group working, unless it kills all servers at once. A killed server keeps its disk.</para>
/// <para>Some services, such as a primary and backups without disks, don't survive overlapping faults. They declare a
/// <see cref="Deployment.Recovery"/> time. They get one fault at a time, with at least that time in between, and their servers are never
/// killed together.</para>
/// </remarks>
/// <param name="deployment">Describes what the lab's service promises to survive.</param>
/// <param name="kinds">The kinds of faults to inject, without <see cref="FaultKind.Members"/>, which <see cref="MemberChanger"/>
/// handles.</param>
/// <param name="record">Records the operations and faults, and provides the clock for all times in this class.</param>
internal sealed class FaultInjector(RunningService service, Deployment deployment, IReadOnlyList<FaultKind> kinds, LoadRecord record)
{
    // On average, one kill in this many hits all servers.
    private const int KillsPerKillOfAll = 6;

    private static readonly TimeSpan ExtraDelayMax = TimeSpan.FromMilliseconds(1000);
    private static readonly TimeSpan FaultDurationMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FaultDurationMax = TimeSpan.FromMilliseconds(1500);
    private static readonly TimeSpan CrashCheckPeriod = TimeSpan.FromSeconds(1);

    private readonly Random _random = new();

    // The faults that have begun and not ended, by the times at which they end.
    private readonly PriorityQueue<InjectedFault, TimeSpan> _active = new();
    private readonly HashSet<int> _faultedServers = [];
    private TimeSpan _nextCrashCheck;

    // The time at which the next fault is due; null until the service has answered after the last one.
    private TimeSpan? _nextFaultAt;

    /// <summary>The servers that have a fault now.</summary>
    public IReadOnlySet<int> Hit => _faultedServers;

    /// <summary>Ends a fault that has expired, and injects a new fault if one is due. Call it every few milliseconds.</summary>
    public void Step()
    {
        var now = record.Elapsed;
        if (_active.TryPeek(out _, out var end) && end <= now) End(_active.Dequeue());
        RestartCrashedServers(now);
        // IsAnswered is false from the start of a fault until the service answers again.
        if (kinds.Count == 0 || !record.IsAnswered) return;

        // The recovery time starts only when no fault is active. Until then, keep postponing the next fault.
        bool mustStillRecover = NeedsRecovery && _faultedServers.Count > 0;
        if (_nextFaultAt is null || mustStillRecover)
            _nextFaultAt = now + (deployment.Recovery ?? TimeSpan.Zero) + (_random.NextDouble() * ExtraDelayMax);
        else if (_nextFaultAt <= now && Draw() is { } drawn)
            Begin(drawn);
    }

    private bool NeedsRecovery => deployment.Recovery is not null;

    /// <summary>The number of members that must keep working: usually a majority.</summary>
    private int WorkingMin
    {
        get
        {
            // A group of one or two loses its majority with any fault, so a minimum would rule out all faults.
            int members = service.Members.Count;
            if (members < 3) return 0;
            // A service with a recovery time is protected by getting only one fault at a time.
            return NeedsRecovery ? 1 : (members / 2) + 1;
        }
    }

    // Picks a random fault, or returns null if that fault is not allowed now. Step then draws again at its next call.
    private InjectedFault? Draw()
    {
        var kind = kinds[_random.Next(kinds.Count)];
        // service.Working lists the servers that are up and not paused. That includes isolated servers and those outside the group.
        int[] working = [.. service.Working.Intersect(service.Members).Except(_faultedServers)];
        int[] leaders = [.. service.Leaders.Intersect(working)];
        bool hasActivePartition = _active.UnorderedItems.Any(active => active.Element.Kind == FaultKind.Cut);
        // Partitions (Cut) must not overlap, because ending one heals the whole network.
        // The minimum also applies before killing all servers. Otherwise that would be the only fault allowed while few members work, and
        // the repeated draws would soon pick it every time.
        if (working.Length <= WorkingMin || (kind == FaultKind.Cut && hasActivePartition)) return null;
        bool killsAll = kind == FaultKind.Kill && !NeedsRecovery && _random.Next(KillsPerKillOfAll) == 0;
        if (killsAll)
            return new InjectedFault(kind, [.. service.Servers.Except(service.Down)], leaders.Length > 0, record.Elapsed) { HitAll = true };
        // Aim half of the faults at a leader, if there is one. The other half may hit any working member, including a leader.
        int[] candidates = leaders.Length > 0 && _random.Next(2) == 0 ? leaders : working;
        int server = candidates[_random.Next(candidates.Length)];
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
            // Kill and Pause throw this for a server that is down. The server has crashed by itself since the fault was drawn.
            return;
        }

        _faultedServers.UnionWith(fault.Servers);
        _nextFaultAt = null;
        // Injecting takes time, so the outage is measured from now, not from the time of the draw.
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
        _faultedServers.ExceptWith(fault.Servers);
        // Restore restarts killed servers, and resumes paused ones.
        if (fault.Kind == FaultKind.Cut) service.Heal();
        else service.Restore(fault.Servers);
    }

    // Restarts the servers that are down although no injected fault is active on them.
    private void RestartCrashedServers(TimeSpan now)
    {
        if (now < _nextCrashCheck) return;
        _nextCrashCheck = now + CrashCheckPeriod;
        service.Restore(service.Down.Except(_faultedServers));
    }
}
