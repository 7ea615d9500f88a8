using Labs.Framework;

namespace Labs.RaftLab;

/// <summary>A leader's knowledge about another server (figure 2, 'volatile state on leaders'). It is created anew at each
/// election.</summary>
internal sealed class Follower(IPeer peer, int nextIndex)
{
    public IPeer Peer { get; } = peer;

    /// <summary>The next entry to send. It is a guess, which is lowered if it is too high.</summary>
    public int NextIndex { get; private set; } = nextIndex;

    /// <summary>The last index up to which the follower's log is known to equal the leader's.</summary>
    public int MatchIndex { get; private set; }

    /// <summary>Whether no request to the follower is waiting for a reply.</summary>
    public bool IsIdle { get; set; } = true;

    /// <summary>The number of the latest request to the follower.</summary>
    public int Requests { get; set; }

    // Replies can arrive in any order. Entries that matched once match for the rest of the term, so an old reply can't undo a newer one.
    public void Matches(int index)
    {
        MatchIndex = Math.Max(MatchIndex, index);
        NextIndex = Math.Max(NextIndex, MatchIndex + 1);
    }

    public void GoBack(int nextIndex) => NextIndex = Math.Max(nextIndex, MatchIndex + 1);
}
