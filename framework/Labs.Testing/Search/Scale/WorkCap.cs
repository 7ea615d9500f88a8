using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Limits the work of a large trial. At the cap, the trial ends and passes.</summary>
/// <remarks>Work is counted in events and bytes, so a trial ends at the same event on every machine, and under a debugger.</remarks>
internal sealed class WorkCap(World world)
{
    private const long Cap = 250_000;

    // The steps that enlarge a trial stop here, so that most of the work is left for its end.
    private const long CapOfSteps = 100_000;

    // A long step with less work leaves the trial at its usual size, as when all nodes sleep.
    private const long Small = 3000;

    // Encoding this many bytes costs about as much as an event.
    private const int BytesPerEvent = 200;

    private const long LongerThanAnyStep = 1_000_000 * TimeSpan.TicksPerSecond;

    private readonly Dictionary<SimulatedNode, long> _saves = [];
    private readonly Dictionary<SimulatedNode, long> _snapshotSizes = [];
    private long _savedBytes;
    private bool _isOn;

    /// <summary>Whether a step may go on enlarging the trial.</summary>
    public bool HasRoom => Work < CapOfSteps;

    private long Work => world.Kernel.Events + ((world.Network.Bytes + _savedBytes) / BytesPerEvent);

    /// <summary>Makes the trial a large one.</summary>
    public void Begin()
    {
        if (_isOn)
            return;
        _isOn = true;
        world.Search = (world.Search ?? new()) with { IsLarge = true };
        foreach (var node in world.Nodes)
            _saves[node] = node.Saves;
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
        if (Work <= Cap)
            return;
        world.Tell("the trial ends here without a failure, because it has done as much work as a large trial may");
        world.Search = world.Search! with { EarlyEnd = EarlyEnd.Cap };
        world.Kernel.End();
    }
}
