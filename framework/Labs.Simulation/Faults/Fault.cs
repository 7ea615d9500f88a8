namespace Labs.Simulation;

/// <summary>Tracks the state of one fault that a scenario can inject, such as a cut link: absent, in force, or suppressed.</summary>
/// <remarks>To simplify a failure, Labs repeats the run with a <see cref="Schedule"/> that leaves some faults out. Such a fault is
/// <i>suppressed</i>: it doesn't affect the code under test, but still looks injected to the scenario, so that the scenario behaves as
/// before.</remarks>
/// <param name="describe">Names the fault and the affected node for messages, such as <c>a pause of raft/1</c>.</param>
internal sealed class Fault(Func<string> describe)
{
    /// <summary>Whether the fault affects the code under test.</summary>
    public bool IsInForce { get; private set; }

    /// <summary>Whether the fault was injected but left out by the schedule.</summary>
    public bool IsSuppressed { get; private set; }

    /// <summary>Whether the scenario has injected the fault, even if it is suppressed.</summary>
    public bool IsInjected => IsInForce || IsSuppressed;

    /// <summary>Begins the fault. A fault that is already in force stays in force, even if this injection is left out.</summary>
    /// <param name="happens">Whether the schedule contains the fault; if not, it is suppressed.</param>
    public void Inject(bool happens)
    {
        IsInForce |= happens;
        IsSuppressed = !IsInForce;
    }

    public void Suppress() => Inject(happens: false);

    /// <summary>Ends the fault, whether it was in force or suppressed.</summary>
    public void End() => IsInForce = IsSuppressed = false;

    /// <inheritdoc/>
    public override string ToString() => describe();
}
