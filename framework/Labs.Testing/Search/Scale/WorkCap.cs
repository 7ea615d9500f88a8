using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Limits the work of a large trial. At the cap, the trial ends, and passes if its history is right.</summary>
/// <remarks>Work is counted in events and bytes, so a trial ends at the same event on every machine, and under a debugger. Only a trial
/// that is so slow, or needs so much memory, that the host would fail it ends before that.</remarks>
internal sealed class WorkCap(World world, Func<int> pending)
{
    private const long Cap = 250_000;

    // A loop that lets time pass shows only as a timeout. So a trial that waits for the solution goes on past the cap, up to here.
    private const long CapOfWaits = 2_500_000;

    // The steps that enlarge a trial stop here, so that most of the work is left for its end.
    private const long CapOfSteps = 100_000;

    // A long step with less work leaves the trial at its usual size, as when all nodes sleep.
    private const long Small = 3000;

    // Encoding this many bytes costs about as much as an event.
    private const int BytesPerEvent = 200;

    // An instant with more events may be a loop that never lets time pass. The cap waits for its end, so that the loop is found.
    private const int UsualEventsOfInstant = 20;

    // One turn may rightly work through all keys or letters, even several times.
    private const int StepsFactor = 10;

    private const long LongerThanAnyStep = 1_000_000 * TimeSpan.TicksPerSecond;

    private readonly Dictionary<SimulatedNode, long> _saves = [];
    private readonly Dictionary<SimulatedNode, long> _snapshotSizes = [];
    private long _savedBytes;
    private long _instant;
    private bool _isOn;

    /// <summary>Whether a step may go on enlarging the trial.</summary>
    public bool HasRoom => Work < CapOfSteps;

    private long Work => world.Kernel.Events + ((world.Network.Bytes + _savedBytes) / BytesPerEvent);

    private bool IsReached => Work > CapOfWaits || (Work > Cap && world.WaitingFor is null && pending() == 0);

    /// <summary>Makes the trial a large one.</summary>
    public void Begin()
    {
        if (_isOn)
            return;
        _isOn = true;
        world.Search = (world.Search ?? new()) with { IsLarge = true };
        foreach (var node in world.Nodes)
            _saves[node] = node.Saves;
        world.Kernel.Limits.MultiplySteps(StepsFactor);
        world.AddInvariant(Check);
    }

    /// <summary>Does a long step, whose virtual time doesn't count against the limit of the scenario.</summary>
    public void Outside(Action step)
    {
        var kernel = world.Kernel;
        var (start, before) = (kernel.Now, Work);
        kernel.ExtraTime += LongerThanAnyStep;
        step();
        // A plan may use only half of its scenario's time.
        kernel.ExtraTime += (2 * (kernel.Now - start)) - LongerThanAnyStep;
        if (Work - before > Small)
            Begin();
    }

    private void Check(SimulatedNode node)
    {
        _savedBytes += (node.Saves - _saves.GetValueOrDefault(node)) * node.PersistedSize;
        _saves[node] = node.Saves;
        // A snapshot that grows with each repetition can cost more than all messages.
        if (node.SnapshotSize != _snapshotSizes.GetValueOrDefault(node))
            _savedBytes += _snapshotSizes[node] = node.SnapshotSize;
        var kernel = world.Kernel;
        if (IsReached && kernel.Limits.EventsThisInstant <= UsualEventsOfInstant)
            End(EarlyEnd.Cap, "it has done as much work as a large trial may");
        else if (kernel.Now > _instant && kernel.IsNearHostLimit)
            End(EarlyEnd.HostLimit, "it is large, and has come near its limit of processor time or memory");
        _instant = kernel.Now;
    }

    private void End(EarlyEnd end, string reason)
    {
        if (world.Kernel.IsOver)
            return;
        world.Tell($"the trial ends here, because {reason}");
        world.Search = world.Search! with { EarlyEnd = end };
        world.Kernel.End();
    }
}
