namespace Labs.Simulation;

/// <summary>Tracks what the scenario is waiting for, so that the failure of a stuck run can tell the student where the scenario got
/// stuck.</summary>
/// <remarks>Most waits have their own time limit. The two failures here are the last resort: the event queue is empty, or the whole run has
/// reached its limit of virtual time.</remarks>
internal sealed class RunProgress(Kernel kernel)
{
    /// <summary>A description of the current wait, such as 'a leader'. Setting it to null says that the wait has ended.</summary>
    public string? WaitingFor
    {
        get;
        set
        {
            field = value;
            // WaitRecorders exists only in a run that is repeated for a report.
            kernel.WaitRecorders?.Scenario.SetCurrent(value);
            if (value is null)
                Completions++;
        }
    }

    /// <summary>A description of the last wait that ended within its time limit; null if there is none.</summary>
    public string? LastWait { get; set; }

    /// <summary>The number of waits and operations that have ended.</summary>
    /// <remarks><see cref="LoopLimits"/> takes a growing count as progress, so that a busy run in which virtual time barely moves isn't
    /// mistaken for an endless loop.</remarks>
    public long Completions { get; set; }

    private string CurrentWaitSuffix => WaitingFor is null ? "" : $" for {WaitingFor}";

    // If the current wait has no description, the one before it shows where the scenario is.
    private string LastWaitSuffix => WaitingFor is null && LastWait is not null ? $"; its last successful wait was for {LastWait}" : "";

    public void FailAtDeadlock() =>
        Fail($"deadlock: no event is left, but the scenario is still waiting{CurrentWaitSuffix}{LastWaitSuffix}");

    public void FailAtTimeLimit()
    {
        double seconds = TimeSpan.FromTicks(kernel.Now).TotalSeconds;
        Fail($"the scenario was still waiting{CurrentWaitSuffix} after {seconds} s, the limit of a run{LastWaitSuffix}");
    }

    private void Fail(string reason)
    {
        // Marks the current wait, and the calls that it is waiting for, as late in the report.
        kernel.WaitRecorders?.NoteStuck();
        // This ends the run. If Labs has left out a current fault to simplify a failure, the run is inconclusive instead of failed.
        kernel.Judge.FailScenario(new FailureException(FailureKind.Liveness, reason));
    }
}
