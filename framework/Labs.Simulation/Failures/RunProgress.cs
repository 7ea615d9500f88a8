namespace Labs.Simulation;

/// <summary>Knows what the scenario is waiting for, and fails the run if the wait can't end.</summary>
/// <remarks>Most waits have their own time limit. This class is the last resort: it reports that no event is left, or that the whole
/// run has reached its limit of virtual time. Both messages name the wait, so that a student sees where the scenario is stuck.</remarks>
internal sealed class RunProgress(Kernel kernel)
{
    /// <summary>A description of the current wait, such as 'a leader'. Setting it to null says that the wait has ended.</summary>
    public string? WaitingFor
    {
        get;
        set
        {
            field = value;
            kernel.Waits?.Scenario.Expect(value);
            if (value is null)
                Completions++;
        }
    }

    /// <summary>A description of the last wait that has ended in time; null if there is none.</summary>
    public string? LastWait { get; set; }

    /// <summary>The number of waits and operations that have ended.</summary>
    /// <remarks>While it grows, a run whose virtual time moves only in tiny amounts isn't taken for an endless loop.</remarks>
    public long Completions { get; set; }

    private string CurrentWait => WaitingFor is null ? "" : $" for {WaitingFor}";

    // If the current wait has no description, the one before it shows where the scenario is.
    private string EarlierWait => WaitingFor is null && LastWait is not null ? $"; its last successful wait was for {LastWait}" : "";

    public void FailAtDeadlock() => Fail($"deadlock: no event is left, but the scenario is still waiting{CurrentWait}{EarlierWait}");

    public void FailAtTimeLimit()
    {
        double seconds = TimeSpan.FromTicks(kernel.Now).TotalSeconds;
        Fail($"the scenario was still waiting{CurrentWait} after {seconds} s, the limit of a run{EarlierWait}");
    }

    private void Fail(string reason)
    {
        kernel.Waits?.NoteStuck();
        kernel.Judge.FailScenario(new FailureException(FailureKind.Liveness, reason));
    }
}
