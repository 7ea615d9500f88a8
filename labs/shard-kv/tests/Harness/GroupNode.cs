namespace Labs.ShardKvLab.Tests;

/// <summary>Wraps a server's node in a run with real processes, so that the student's Raft sees only the servers of its own
/// group.</summary>
/// <remarks>Such a run numbers all servers in one sequence, and each group is a consecutive block. With groups of three, server 4 appears
/// as server 1, and its peers 3 and 5 appear as 0 and 2.</remarks>
/// <param name="node">The real node.</param>
/// <param name="size">The number of servers in each group.</param>
internal sealed class GroupNode(INode node, int size) : INode
{
    public int Id => node.Id % size;

    public IReadOnlyList<IPeer> Others { get; } =
        [.. node.Others.Where(peer => peer.Id / size == node.Id / size).Select(peer => new Member(peer, peer.Id % size))];

    public int GroupSize => size;

    public int Majority => (size / 2) + 1;

    public TimeProvider Clock => node.Clock;

    public Random Random => node.Random;

    public IPersister Persister => node.Persister;

    public bool IsLogging => node.IsLogging;

    // Not renumbered, because an address may name a node of any group.
    public IPeer Connect(string address) => node.Connect(address);

    public Task Delay(TimeSpan time, CancellationToken cancel = default) => node.Delay(time, cancel);

    public void Start(Func<Task> activity) => node.Start(activity);

    public void Handle<TRequest, TReply>(Func<TRequest, TReply> handler)
        where TRequest : IRequest<TReply>
        where TReply : class => node.Handle(handler);

    public void Handle<TRequest, TReply>(Func<TRequest, Task<TReply>> handler)
        where TRequest : IRequest<TReply>
        where TReply : class => node.Handle(handler);

    public void Log(string message) => node.Log(message);

    public void Log(ref LogMessage message) => node.Log(ref message);

    private sealed class Member(IPeer peer, int id) : IPeer
    {
        public int Id => id;

        public Task<TReply?> CallAsync<TReply>(IRequest<TReply> request, TimeSpan? timeout = null)
            where TReply : class => peer.CallAsync(request, timeout);
    }
}
