using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The time limit of one wait, without the grace of a large trial.</summary>
/// <param name="Usual">The limit if no election fails.</param>
/// <param name="Start">The time at which the wait began.</param>
/// <param name="Elections">The elections that can extend it; null if none can.</param>
internal readonly record struct WaitLimit(TimeSpan Usual, TimeSpan Start, ElectionLog? Elections = null)
{
    /// <summary>Returns the time that failed elections have added so far.</summary>
    public TimeSpan Extension() => LastRestart()?.At - Start ?? TimeSpan.Zero;

    /// <summary>Returns the wait's rule with the limit that holds now, in whole tenths of a second for its message.</summary>
    /// <param name="grace">The time that a large trial adds.</param>
    public TimeRule Extend(TimeRule rule, TimeSpan grace)
    {
        const long Tenth = TimeSpan.TicksPerSecond / 10;
        var extension = TimeSpan.FromTicks(Extension().Ticks / Tenth * Tenth);
        var cause = LastRestart() is { FollowsFailure: true } ? RestartCause.FailedElection : RestartCause.NoLeader;
        return rule with { Limit = Usual + extension, Restart = extension == TimeSpan.Zero ? RestartCause.None : cause, Grace = grace };
    }

    /// <summary>Records how near a wait that ends now has come to its time limit, and to the last restart of that limit.</summary>
    public void NoteMargins(World world, string what)
    {
        var restarts = Elections?.RestartsSince(Start).ConvertAll(election => election.At) ?? [];
        if (restarts.Count == 0)
        {
            world.NoteMargin(what, world.Now - Start, Usual);
            return;
        }

        var stretches = restarts.Append(world.Now).Zip(restarts.Prepend(Start), (end, start) => end - start);
        world.NoteMargin(what, stretches.Max(), Usual);
        world.NoteMargin("elections in one wait", restarts.Count, ElectionLog.RestartsMax);
    }

    private Election? LastRestart() => Elections?.RestartsSince(Start).LastOrDefault();
}
