using System.Net;
using System.Net.Sockets;

namespace Labs.Runtime;

/// <summary>Carries the remote calls of this process's nodes over TCP on 127.0.0.1, and delivers incoming requests to those
/// nodes.</summary>
/// <remarks>
/// <para>Each process listens on one port. A request to another process goes through the <see cref="Route"/> for that port, which opens a
/// <see cref="Connection"/> on demand. The reply returns on the same connection, so two processes that call each other have two
/// connections. A request to a node of this process is delivered directly.</para>
/// <para>Delivery is not guaranteed, and nothing is resent. If a request or its reply is dropped, the student's call returns null, at the
/// latest when it times out.</para>
/// <para>All nodes of the process (the <i>host</i>) run on one thread, the event loop. Only that thread can use this class, except for
/// <see cref="Add"/>, <see cref="Remove"/> and <see cref="Dispose"/>. New connections are accepted on other threads, and then handed to the
/// loop. <c>Loop.Post</c> queues the host's own work there, and a node's <c>Post</c> queues work that runs as that node's code.</para>
/// </remarks>
internal sealed class Network : IDisposable
{
    // How long a program that connects but never proves that it belongs to this run can hold a socket.
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    // Keeps the accept loop from spinning while an error persists.
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly NodeHost _host;
    private readonly Socket _listener;
    private readonly Dictionary<int, Route> _routesByPort = [];
    private readonly HashSet<string> _cutAddresses = new(StringComparer.Ordinal);
    private readonly List<ChannelSender> _sendersToFlush = [];
    private bool _isAccepting;

    // The lock of _connections guards both of these.
    private readonly HashSet<Connection> _connections = [];
    private bool _isClosed;

    public Network(NodeHost host)
    {
        _host = host;
        _listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        int port = host.Options.Port;
        try
        {
            _listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
            _listener.Listen();
        }
        catch (SocketException error)
        {
            _listener.Dispose();
            throw new HostException($"Port {port} on 127.0.0.1 can't be used: {error.Message}. End the program that uses it.", error);
        }
    }

    /// <summary>Starts to accept connections, unless the process already does.</summary>
    public void Accept()
    {
        if (!_isAccepting)
            _ = AcceptAsync();
        _isAccepting = true;
    }

    public bool IsCut(string address) => _cutAddresses.Contains(address);

    /// <summary>Simulates a partition by dropping the messages between this process and a node until <see cref="Restore"/> is
    /// called.</summary>
    /// <remarks>Pending calls to that node over a connection end without a reply. The other process doesn't learn of the cut, so its calls
    /// time out unless it makes a cut, too.</remarks>
    public void Cut(string address)
    {
        if (_cutAddresses.Add(address) && _routesByPort.TryGetValue(_host.Options.Ports[address], out var route))
            route.EndCallsTo(address);
    }

    public void Restore(string address) => _cutAddresses.Remove(address);

    /// <summary>Sends the request of a call, and passes the reply, if one comes, to <see cref="Call.End"/>.</summary>
    /// <param name="type">The full name of the request's type, by which the receiving node selects its handler.</param>
    public void Send(Call call, string type, byte[] payload)
    {
        // Ports maps each node's address, such as "raft/2", to the port of its process.
        int port = _host.Options.Ports[call.Target];
        if (IsCut(call.Target))
        {
            // The caller gets null after a short random delay, instead of waiting for its timeout.
            call.EndWithoutReply();
            return;
        }

        if (port == _host.Options.Port)
        {
            Deliver(call.Target, new Request(type, payload, Reply: reply => call.Caller.Post(_ => call.End(reply), null)));
            return;
        }

        if (!_routesByPort.TryGetValue(port, out var route))
            _routesByPort.Add(port, route = new Route(_host, port));
        route.Send(call, type, payload);
    }

    /// <summary>Registers a channel with buffered messages for the next <see cref="Flush"/>.</summary>
    public void FlushLater(ChannelSender sender) => _sendersToFlush.Add(sender);

    /// <summary>Sends the buffered messages of all connections.</summary>
    /// <remarks>The event loop calls this after each batch of work, so that one system call can send many messages.</remarks>
    public void Flush()
    {
        foreach (var sender in _sendersToFlush)
            sender.Flush();
        _sendersToFlush.Clear();
    }

    /// <summary>Registers an open connection, so that <see cref="Dispose"/> closes it.</summary>
    public void Add(Connection connection)
    {
        lock (_connections)
        {
            if (!_isClosed)
            {
                _connections.Add(connection);
                return;
            }
        }

        // The network was disposed while this connection was being set up.
        connection.Close();
    }

    public void Remove(Connection connection)
    {
        lock (_connections)
            _connections.Remove(connection);
    }

    public void Dispose()
    {
        _listener.Dispose();
        Connection[] open;
        lock (_connections)
        {
            _isClosed = true;
            open = [.. _connections];
        }

        foreach (var connection in open)
            connection.Close();
    }

    // Queues the request for the target's handler. FindLocal returns null if the target is not in this process, or hasn't finished its
    // constructor yet. The request is then dropped like a lost message.
    private void Deliver(string target, Request request)
    {
        if (_host.FindLocal(target) is { } node)
            node.Post(_ => node.Receive(request), null);
    }

    private async Task AcceptAsync()
    {
        while (_host.IsRunning)
        {
            try
            {
                _ = SetUpIncomingAsync(await _listener.AcceptAsync().ConfigureAwait(false));
            }
            catch (SocketException)
            {
                // The caller has given up, or the process has too many open files. Later connections may still work.
                await Task.Delay(AcceptRetryDelay).ConfigureAwait(false);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task SetUpIncomingAsync(Socket socket)
    {
        try
        {
            socket.NoDelay = true;
            var stream = new NetworkStream(socket, ownsSocket: true);
            using var timeout = new CancellationTokenSource(HandshakeTimeout);
            // Throws unless the other end knows the run's secret key.
            await Handshake.AcceptAsync(stream, _host.Options.Key, timeout.Token).ConfigureAwait(false);
            var connection = new Connection(_host, stream);
            // Nothing needs to happen here when the connection closes, because the pending calls are tracked at the other end.
            _host.Loop.Post(new Work(Owner: null, _ => connection.Start(frame => Receive(connection, frame), closed: () => { }), null));
        }
        catch (Exception error) when (Connection.IsBroken(error))
        {
            socket.Dispose();
        }
    }

    // Handles a request from another process. The cut is checked again for the reply, because it may begin while the handler is at work.
    private void Receive(Connection connection, Frame frame)
    {
        if (IsCut(frame.Source))
            return;
        Deliver(frame.Target, new Request(frame.Type, frame.Payload, Reply: reply =>
        {
            if (!IsCut(frame.Source))
                connection.Send(ReplyTo(frame, reply));
        }));
    }

    // The caller matches a reply to its request by the number in Frame.Call, so a reply names no nodes and no type.
    private static Frame ReplyTo(Frame request, byte[] reply) => new(request.Call, Source: "", Target: "", Type: "", reply);
}
