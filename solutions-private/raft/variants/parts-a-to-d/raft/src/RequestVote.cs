using Labs.Framework;

namespace Labs.RaftLab;

/// <summary>A candidate's request for a vote (figure 2, 'RequestVote RPC').</summary>
/// <param name="Term">The candidate's term.</param>
/// <param name="CandidateId">The candidate's number.</param>
/// <param name="LastLogIndex">The index of the candidate's last log entry (5.4.1).</param>
/// <param name="LastLogTerm">The term of that entry.</param>
public sealed record RequestVote(int Term, int CandidateId, int LastLogIndex, int LastLogTerm) : IRequest<RequestVoteReply>;
