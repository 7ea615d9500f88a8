using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>An order to a running process, which asks for exactly one thing.</summary>
/// <param name="CutOff">Drop all messages to and from these servers, and no others.</param>
/// <param name="Operation">Perform this operation with the client that it names.</param>
/// <param name="Load">Start this load.</param>
/// <param name="EndLoad">Stop the load after a last read of every key, and give up after this time.</param>
/// <param name="Call">Carry out this command of the lab.</param>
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
