using Labs.Checking;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>An order to a running process, which asks for exactly one thing.</summary>
/// <param name="CutOff">Drop all messages to and from these servers, and no others.</param>
/// <param name="Operation">Perform this operation with the client that it names.</param>
/// <param name="EndLoad">Stop the load after a last read of every key, and give up after this time.</param>
/// <param name="Client">The client for <paramref name="Call"/>.</param>
internal sealed record NodeOrder(
    IReadOnlyList<string>? CutOff = null,
    Operation? Operation = null,
    LoadOrder? Load = null,
    TimeSpan? EndLoad = null,
    CommandCall? Call = null,
    int Client = 0);

/// <summary>The load that the clients' process should create.</summary>
/// <param name="Prefix">The prefix of every key.</param>
/// <param name="Clients">The number of clients that take part.</param>
/// <param name="Gets">The percentage of gets; null for about half.</param>
internal sealed record LoadOrder(string Prefix, int Clients, int? Gets);

/// <summary>A report from a running process, which says exactly one thing.</summary>
/// <param name="IsReady">The student's constructors have returned.</param>
/// <param name="Status">The server's new state.</param>
/// <param name="CutOff">The servers from which this one is cut off now.</param>
/// <param name="Operations">Finished operations. An operation without a return time got no answer.</param>
/// <param name="HasEndedLoad">Whether all operations of the load have ended.</param>
/// <param name="HasEndedJob">Whether the job is finished, for a coordinator, or the worker has ended.</param>
/// <param name="Printed">The output of the student's code.</param>
/// <param name="Failure">The error that makes the process end itself.</param>
/// <param name="Missing">The commands and read modes that the submission lacks, each with a message.</param>
/// <param name="Reply">The answer to a command of the lab.</param>
/// <param name="Client">The client that has got <paramref name="Reply"/>.</param>
internal sealed record NodeReport(
    bool IsReady = false,
    ServerStatus? Status = null,
    IReadOnlyList<string>? CutOff = null,
    IReadOnlyList<Operation>? Operations = null,
    bool HasEndedLoad = false,
    bool HasEndedJob = false,
    string? Printed = null,
    NodeFailure? Failure = null,
    IReadOnlyDictionary<string, string>? Missing = null,
    CommandReply? Reply = null,
    int Client = 0);
