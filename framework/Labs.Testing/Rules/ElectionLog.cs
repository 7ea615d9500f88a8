namespace Labs.Testing;

/// <summary>The elections of a trial. It decides how much more time a wait gets because some of them have failed.</summary>
/// <remarks>
/// <para>Any election can fail by chance, because votes split or are lost. So a wait counts elections, and not seconds: long timeouts then
/// get as many chances as short ones, and servers that stop trying, or that have a leader, get no more time.</para>
/// <para>The alternatives are worse. A longer fixed limit would excuse servers that are slow although they have a leader. Starting the
/// servers at different times would change the run of every seed. Random pauses would give constant timeouts the randomness that they lack,
/// and so hide that bug.</para>
/// </remarks>
internal sealed class ElectionLog
{
    /// <summary>The number of times that the limit of one wait can start again.</summary>
    /// <remarks>Servers that win only one election in ten lose this many in a row once in seven million waits.</remarks>
    public const int RestartsMax = 150;

    private readonly List<Election> _elections = [];

    public void Add(Election election) => _elections.Add(election);

    /// <summary>Returns the elections at which the limit of a wait has started again, in their order.</summary>
    public List<Election> RestartsSince(TimeSpan start) =>
        [.. Since(start).Where(election => election.IsRepeat || !election.HasWinner).Take(RestartsMax)];

    /// <summary>Counts the elections that have followed a failed one.</summary>
    public int CountRepeatsSince(TimeSpan start) => Since(start).Count(election => election.IsRepeat);

    private IEnumerable<Election> Since(TimeSpan start) => _elections.Skip(_elections.FindLastIndex(election => election.At < start) + 1);
}

/// <summary>One attempt of a group to elect a leader, with one candidate or several.</summary>
internal sealed class Election
{
    public required TimeSpan At { get; init; }

    /// <summary>Whether the group's election before this one had no winner.</summary>
    public required bool IsRepeat { get; init; }

    /// <summary>Whether it is a repeat in a newer term. Only then is it certain that an election has failed.</summary>
    public required bool FollowsFailure { get; init; }

    public bool HasWinner { get; set; }
}
