namespace Labs.Simulation;

/// <summary>The way in which a run has ended.</summary>
internal abstract record RunEnd
{
    /// <summary>The scenario has returned, and nothing has stopped it.</summary>
    public sealed record Completed : RunEnd;

    /// <summary>A check has failed, or the submission's code has thrown, looped or left the simulation.</summary>
    public record Failed(Failure Failure) : RunEnd;

    /// <summary>The submission's code has kept virtual time from passing.</summary>
    public sealed record Looped(Failure Failure) : Failed(Failure);

    /// <summary>The run has reached its total of events or steps. A right solution can do so in a large trial.</summary>
    public sealed record OutOfWork(Failure Failure) : Failed(Failure);

    /// <summary>The run can't show whether the submission is right.</summary>
    /// <param name="IsAtLimit">Whether a limit of the host, of a large trial or of a checker has stopped it.</param>
    public sealed record Undecided(string Reason, bool IsAtLimit = false) : RunEnd;

    /// <summary>Code outside all nodes has thrown an exception.</summary>
    public sealed record Aborted(Exception Error) : RunEnd;
}
