using System.Net;
using System.Net.Sockets;

namespace Labs.Runtime;

/// <summary>Carries the remote calls of this process's nodes over TCP on 127.0.0.1, and delivers incoming requests to those
/// nodes.</summary>
/// <remarks>
/// <para>Each process listens on one port. A request to another process goes through the <see cref="Route"/> for that port, which opens a
/// <see cref="Connection"/> on demand. The reply returns on the same connection, so two processes that call each other have two
/// connections. A request to a node of this process is delivered directly.</para>
/// <para>Only the event loop's thread can use this class, except for <see cref="Add"/>, <see cref="Remove"/> and <see cref="Dispose"/>. New
/// connections are accepted on other threads, and then handed to the loop.</para>
/// </remarks>
internal sealed class Network : IDisposable
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly NodeHost _host;
    private readonly Socket _listener;
    private readonly Dictionary<int, Route> _routesByPort = [];
    private readonly HashSet<string> _cutAddresses = new(StringComparer.Ordinal);
    private readonly List<ChannelSender> _lanesToFlush = [];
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

    /// <summary>Simulates a partition by dropping messages from and to a node until <see cref="Restore"/> is called.</summary>
    /// <remarks>Pending calls to that node over a connection end without a reply.</remarks>
    public void Cut(string address)
    {
        if (_cutAddresses.Add(address) && _routesByPort.TryGetValue(_host.Options.Ports[address], out var route))
            route.EndCallsTo(address);
    }

    public void Restore(string address) => _cutAddresses.Remove(address);

    /// <summary>Sends the request of a call. The reply, if one comes, is passed to <see cref="Call.End"/>.</summary>
    public void Send(Call call, string type, byte[] payload)
    {
        int port = _host.Options.Ports[call.Target];
        if (IsCut(call.Target))
        {
            call.EndWithoutReply();
            return;
        }

        if (port == _host.Options.Port)
        {
            Deliver(call.Target, new Request(type, payload, reply => call.Caller.Post(_ => call.End(reply), null)));
            return;
        }

        if (!_routesByPort.TryGetValue(port, out var route))
            _routesByPort.Add(port, route = new Route(_host, port));
        route.Send(call, type, payload);
    }

    /// <summary>Registers a lane with buffered messages for the next <see cref="Flush"/>.</summary>
    public void FlushLater(ChannelSender lane) => _lanesToFlush.Add(lane);

    /// <summary>Sends the buffered messages of all connections.</summary>
    public void Flush()
    {
        foreach (var lane in _lanesToFlush)
            lane.Flush();
        _lanesToFlush.Clear();
    }

    /// <summary>Registers an open connection, so that it is closed when the nodes stop.</summary>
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

    // A request is dropped like a lost message if its node is not in this process, or hasn't finished its constructor yet.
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
            await Handshake.AcceptAsync(stream, _host.Options.Key, timeout.Token).ConfigureAwait(false);
            var connection = new Connection(_host, stream);
            // Nothing needs to happen here when the connection closes, because the pending calls are tracked at the other end.
            _host.Loop.Post(new Work(null, _ => connection.Start(frame => Receive(connection, frame), () => { }), null));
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
        Deliver(frame.Target, new Request(frame.Type, frame.Payload, reply =>
        {
            if (!IsCut(frame.Source))
                connection.Send(ReplyTo(frame, reply));
        }));
    }

    // The number of the call is enough for the caller, so a reply names no nodes and no type.
    private static Frame ReplyTo(Frame request, byte[] reply) => new(request.Call, "", "", "", reply);
}
