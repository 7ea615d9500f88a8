namespace Labs.Simulation;

/// <summary>A fault that a scenario can inject, such as a cut link.</summary>
/// <remarks>It is either in force or suppressed by the run's schedule. To the scenario, a suppressed fault looks like a real one, so the
/// scenario behaves the same. The code under test is not affected.</remarks>
/// <param name="describe">Returns the fault and the affected node for messages, such as <c>a pause of raft/1</c>.</param>
internal sealed class Fault(Func<string> describe)
{
    /// <summary>Whether the fault affects the code under test.</summary>
    public bool IsInForce { get; private set; }

    /// <summary>Whether the fault was injected but left out by the schedule.</summary>
    public bool IsSuppressed { get; private set; }

    /// <summary>Whether the scenario has injected the fault, even if it is suppressed.</summary>
    public bool IsInjected => IsInForce || IsSuppressed;

    /// <summary>Begins the fault, unless it is already in force.</summary>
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
