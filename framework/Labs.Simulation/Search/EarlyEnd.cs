namespace Labs.Simulation;

/// <summary>The reason why a <i>large</i> trial, a stress test with many operations or much data, ended without a verdict.</summary>
/// <remarks>Even correct code can run into a limit in such a trial, so the trial counts as inconclusive: neither passed nor
/// failed.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EarlyEnd
{
    /// <summary>The trial did not end early.</summary>
    None,

    /// <summary>The trial reached the cap on simulated events and bytes that keeps a large trial affordable (see <c>WorkCap</c>).</summary>
    Cap,

    /// <summary>The submission exceeded a budget, such as a number of messages, and the scenario could not go on.</summary>
    /// <remarks>This would fail an ordinary trial.</remarks>
    Budget,

    /// <summary>The run reached a limit that the simulator puts on every run: on events, or on calls and loop iterations.</summary>
    SimulationLimit,

    /// <summary>A check could not reach a verdict, for example because the history of operations was too long to analyze.</summary>
    Undecided,

    /// <summary>The trial came near its limit of real processor time or memory. This is the only reason that depends on the
    /// machine.</summary>
    HostLimit,
}
