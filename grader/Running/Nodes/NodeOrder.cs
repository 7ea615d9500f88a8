using Labs.Checking;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>A message from <c>labs run</c> to one of its child processes, which run the servers and clients.</summary>
/// <remarks>The record is used as a union: each order sets exactly one of the nullable properties. <paramref name="CutOff"/> is for a
/// server's process, and all others are for the clients' process.</remarks>
/// <param name="CutOff">Drop all messages to and from the servers with these addresses. The list replaces the previous one.</param>
/// <param name="Operation">Perform this operation with the client that it names.</param>
/// <param name="Load">Start a load test.</param>
/// <param name="EndLoad">End the load test after a last read of every key, but wait at most this long for the clients.</param>
/// <param name="Call">Carry out this command of the lab, such as adding a member.</param>
/// <param name="Client">The number of the client that carries out <paramref name="Call"/>.</param>
internal sealed record NodeOrder(
    IReadOnlyList<string>? CutOff = null,
    Operation? Operation = null,
    LoadOrder? Load = null,
    TimeSpan? EndLoad = null,
    CommandCall? Call = null,
    int Client = 0);

/// <summary>The settings of a load test, in which clients send random operations without pauses.</summary>
/// <param name="Prefix">The prefix of every key, which keeps the keys apart from those that earlier runs left on the disks.</param>
/// <param name="Clients">The number of clients that take part.</param>
/// <param name="Gets">The percentage of gets; null for about half.</param>
internal sealed record LoadOrder(string Prefix, int Clients, int? Gets);

/// <summary>A message from a child process to <c>labs run</c>.</summary>
/// <remarks>This is a union too: each report says exactly one thing, and a receiver may ignore the rest once it has found a property that
/// is set.</remarks>
/// <param name="IsReady">The process has started, and the constructors of the student's classes have returned.</param>
/// <param name="Status">The server's new status, such as that it is the leader.</param>
/// <param name="CutOff">Confirms <see cref="NodeOrder.CutOff"/> by repeating its list.</param>
/// <param name="Operations">Operations for the history. An operation without a return time got no answer.</param>
/// <param name="HasEndedLoad">The load test is over, and all its operations have been reported.</param>
/// <param name="HasEndedJob">From a batch job's coordinator: the job is finished. From a worker: the worker has ended.</param>
/// <param name="Printed">A line, or part of a long line, that the student's code wrote to the console.</param>
/// <param name="Failure">The error because of which the process is about to end. This is its last report.</param>
/// <param name="Missing">The optional commands and read modes that the submission lacks, each with a message for the user.</param>
/// <param name="Reply">The answer to <see cref="NodeOrder.Call"/>.</param>
/// <param name="Client">The number of the client that got <paramref name="Reply"/>.</param>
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
