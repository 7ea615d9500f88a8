namespace Labs.KvRaftLab.Tests;

/// <summary>Wraps a client's node to record the address of each request, so that a scenario can check in which order the clerk (the
/// submission's client library) tries the servers.</summary>
/// <remarks>Only calls to peers from <see cref="Connect"/> are recorded; everything else is just forwarded. The suite of <c>shard-kv</c>
/// compiles this file, too.</remarks>
/// <param name="asked">The list to which the addresses are appended.</param>
internal sealed class WatchedNode(INode node, List<string> asked) : INode
{
    public int Id => node.Id;

    public IReadOnlyList<IPeer> Others => node.Others;

    public int GroupSize => node.GroupSize;

    public int Majority => node.Majority;

    public TimeProvider Clock => node.Clock;

    public Random Random => node.Random;

    public IPersister Persister => node.Persister;

    public bool IsLogging => node.IsLogging;

    public IPeer Connect(string address) => new WatchedPeer(node.Connect(address), () => asked.Add(address));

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

    public void Show(string name, Func<object?> read) => node.Show(name, read);

    private sealed class WatchedPeer(IPeer peer, Action onCall) : IPeer
    {
        public int Id => peer.Id;

        public Task<TReply?> CallAsync<TReply>(IRequest<TReply> request, TimeSpan? timeout = null)
            where TReply : class
        {
            onCall();
            return peer.CallAsync(request, timeout);
        }
    }
}
