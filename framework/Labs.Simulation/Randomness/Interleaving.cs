namespace Labs.Simulation;

/// <summary>A run's strategy for ordering events that are ready at the same instant of virtual time.</summary>
/// <remarks>
/// The seed usually chooses a strategy by its number (see <see cref="SchedulingStrategy"/>), so don't reorder the members.
/// </remarks>
public enum Interleaving
{
    /// <summary>Each event has its own random priority.</summary>
    Random,

    /// <summary>All events of a node share one random priority, which changes at each restart and at a few random points. So a node can be
    /// consistently first or last (after the probabilistic concurrency testing of Burckhardt and others, 2010).</summary>
    PriorityBased,

    /// <summary>First in, first out, except for a few events that wait until the end of the instant (after the delay-bounded scheduling of
    /// Emmi and others, 2011).</summary>
    DelayBounded,
}
