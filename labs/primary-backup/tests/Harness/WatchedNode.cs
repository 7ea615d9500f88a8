namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Wraps the node of a student's server, so that the tests can see the pings that the server sends to the view service.</summary>
/// <remarks>Only a server's pings reveal its current <see cref="ServerId"/> and the view that it acknowledges. The wrapper must not affect
/// the run, so it forwards every call unchanged. If <see cref="INode"/> gains a member with a default body, forward that too: the compiler
/// won't point it out.</remarks>
/// <param name="viewService">The address of the view service.</param>
/// <param name="onPing">Called just before each ping is sent. The ping may still be lost.</param>
internal sealed class WatchedNode(INode node, string viewService, Action<Ping> onPing) : INode
{
    public int Id => node.Id;

    public IReadOnlyList<IPeer> Others => node.Others;

    public int GroupSize => node.GroupSize;

    public int Majority => node.Majority;

    public TimeProvider Clock => node.Clock;

    public Random Random => node.Random;

    public IPersister Persister => node.Persister;

    public bool IsLogging => node.IsLogging;

    public IPeer Connect(string address) => address == viewService ? new WatchedPeer(node.Connect(address), onPing) : node.Connect(address);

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

    private sealed class WatchedPeer(IPeer peer, Action<Ping> onPing) : IPeer
    {
        public int Id => peer.Id;

        public Task<TReply?> CallAsync<TReply>(IRequest<TReply> request, TimeSpan? timeout = null)
            where TReply : class
        {
            if (request is Ping ping)
                onPing(ping);
            return peer.CallAsync(request, timeout);
        }
    }
}
