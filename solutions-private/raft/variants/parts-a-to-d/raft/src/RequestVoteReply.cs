namespace Labs.RaftLab;

/// <summary>The reply to <see cref="RequestVote"/>.</summary>
/// <param name="Term">The voter's term. If it is newer than the candidate's, the candidate gives up.</param>
/// <param name="VoteGranted">Whether the candidate got the vote.</param>
public sealed record RequestVoteReply(int Term, bool VoteGranted);
