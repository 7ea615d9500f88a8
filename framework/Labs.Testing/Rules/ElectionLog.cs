namespace Labs.Testing;

/// <summary>Lists the leader elections of a trial, and decides which of them restart the time limit of a wait.</summary>
/// <remarks>
/// <para>A scenario often waits a limited time for progress that needs a leader. As in Raft, servers elect one in numbered <i>terms</i>,
/// and try again in a newer term after a random election timeout.</para>
/// <para>Even with correct code, any election can fail by chance, because votes split or are lost. A fixed limit would sometimes fail such
/// code. So a wait's limit starts again with each new attempt. Solutions with long election timeouts then get as many chances as those with
/// short ones, while servers that stop trying, or that have a leader, get no more time.</para>
/// <para>The alternatives are worse. A longer fixed limit would excuse servers that are slow although they have a leader. Starting the
/// servers at different times would change the run of every seed. Random pauses would hide the bug of a constant election timeout, by
/// supplying the randomness that it lacks.</para>
/// </remarks>
internal sealed class ElectionLog
{
    /// <summary>The most times that the limit of one wait can start again, so that endless elections still time out.</summary>
    /// <remarks>Servers that win only one election in ten lose this many in a row once in seven million waits.</remarks>
    public const int RestartsMax = 150;

    private readonly List<Election> _elections = [];

    /// <summary>Adds an election. Elections must be added in the order of time.</summary>
    public void Add(Election election) => _elections.Add(election);

    /// <summary>Returns, oldest first, the elections that restart the limit of a wait that began at the given time.</summary>
    /// <remarks>Every election counts, unless it is a first attempt that has found a winner. So a first attempt is listed while it is
    /// undecided, and may later drop out of the list.</remarks>
    public List<Election> RestartsSince(TimeSpan start) =>
        [.. Since(start).Where(election => election.IsRepeat || !election.HasWinner).Take(RestartsMax)];

    /// <summary>Counts the elections since a time that followed an election without a winner.</summary>
    public int CountRepeatsSince(TimeSpan start) => Since(start).Count(election => election.IsRepeat);

    private IEnumerable<Election> Since(TimeSpan start) => _elections.Skip(_elections.FindLastIndex(election => election.At < start) + 1);
}

/// <summary>One attempt of a group to elect a leader, with one candidate or several.</summary>
internal sealed class Election
{
    /// <summary>The virtual time at which the first candidate was seen sending a request.</summary>
    public required TimeSpan At { get; init; }

    /// <summary>Whether the group's election before this one had no winner.</summary>
    public required bool IsRepeat { get; init; }

    /// <summary>Whether this is a repeat in a newer term. Only then is it certain that the previous election failed: in the same
    /// term, a candidate may just be resending its requests.</summary>
    public required bool FollowsFailure { get; init; }

    /// <summary>Whether a new leader has appeared. It is set later, when the election is already in the log.</summary>
    public bool HasWinner { get; set; }
}
