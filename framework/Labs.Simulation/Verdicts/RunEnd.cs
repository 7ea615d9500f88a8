namespace Labs.Simulation;

/// <summary>The way in which a run has ended, from which the verdict of its trial is derived.</summary>
/// <remarks>Only <see cref="Completed"/> passes. Whether a <see cref="Failed"/> counts against the submission is up to
/// <see cref="EndRules"/>. A pattern for <see cref="Failed"/> also matches its two subtypes, so test for those first.</remarks>
internal abstract record RunEnd
{
    /// <summary>The scenario has returned, and nothing has stopped it.</summary>
    public sealed record Completed : RunEnd;

    /// <summary>A check has failed, or the submission's code has thrown, looped or left the simulation.</summary>
    public record Failed(Failure Failure) : RunEnd;

    /// <summary>An endless loop or recursion in the submission has kept virtual time from passing.</summary>
    public sealed record Looped(Failure Failure) : Failed(Failure);

    /// <summary>The run has reached the limit on its total of events, or of the submission's calls and loop iterations. Even a correct
    /// solution can do so in a stress test.</summary>
    public sealed record OutOfWork(Failure Failure) : Failed(Failure);

    /// <summary>The run is inconclusive: it can't show whether the submission is correct.</summary>
    /// <param name="IsAtLimit">Whether a limit has stopped the run: the host has cancelled it, a stress test has done too much work, or a
    /// checker has given up. Grading may tolerate a few such trials.</param>
    public sealed record Undecided(string Reason, bool IsAtLimit = false) : RunEnd;

    /// <summary>The test suite or Labs itself has thrown an exception that is not a failed check.</summary>
    public sealed record Aborted(Exception Error) : RunEnd;
}
