namespace Labs.Simulation;

/// <summary>The order of events that are ready at the same instant of virtual time.</summary>
public enum Interleaving
{
    /// <summary>Each event has a random priority.</summary>
    Random,

    /// <summary>Each incarnation has a random priority, which changes at a few points (after the probabilistic concurrency testing of
    /// Burckhardt and others, 2010).</summary>
    PriorityBased,

    /// <summary>First in, first out, except for a few events that wait until the end of the instant (after the delay-bounded scheduling of
    /// Emmi and others, 2011).</summary>
    DelayBounded,
}
