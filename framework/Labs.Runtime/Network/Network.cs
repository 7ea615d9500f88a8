using System.Net;
using System.Net.Sockets;

namespace Labs.Runtime;

/// <summary>The connections of a process.</summary>
/// <remarks>
/// <para>A request to another process takes that process's <see cref="Route"/>, which dials one <see cref="Connection"/>. A connection has
/// two <see cref="Lane"/>s, for small and for large messages, and each lane has a <see cref="Backlog"/> for times when the other end is
/// slow. The reply returns on the caller's connection. So two processes that call each other have two connections.</para>
/// <para>Only the event loop's thread can use this class, except for <see cref="Add"/>, <see cref="Remove"/> and <see cref="Dispose"/>.
/// New connections are accepted on other threads, and then handed to the loop.</para>
/// </remarks>
internal sealed class Network : IDisposable
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly NodeHost _host;
    private readonly Socket _listener;
    private readonly Dictionary<int, Route> _routesByPort = [];
    private readonly HashSet<string> _cutAddresses = new(StringComparer.Ordinal);
    private readonly List<Lane> _lanesToFlush = [];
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

    /// <summary>Drops messages from and to a node.</summary>
    /// <remarks>Calls that wait for it end without a reply.</remarks>
    public void Cut(string address)
    {
        if (_cutAddresses.Add(address) && _routesByPort.TryGetValue(_host.Options.Ports[address], out var route))
            route.Lose(address);
    }

    public void Restore(string address) => _cutAddresses.Remove(address);

    public void Send(Call call, string type, byte[] payload)
    {
        int port = _host.Options.Ports[call.Target];
        if (IsCut(call.Target))
        {
            call.Lose();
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

    /// <summary>Flushes a lane at the end of the round.</summary>
    public void FlushLater(Lane lane) => _lanesToFlush.Add(lane);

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

    // A request for a node that is not in this process, or has not run yet, is dropped like a lost message.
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
                _ = WelcomeAsync(await _listener.AcceptAsync().ConfigureAwait(false));
            }
            catch (SocketException)
            {
                // The caller has given up, or the process has too many open files. Later connections may still work.
                await Task.Delay(AcceptPause).ConfigureAwait(false);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task WelcomeAsync(Socket socket)
    {
        try
        {
            socket.NoDelay = true;
            var stream = new NetworkStream(socket, ownsSocket: true);
            using var limit = new CancellationTokenSource(HandshakeTimeout);
            await Handshake.AcceptAsync(stream, _host.Options.Key, limit.Token).ConfigureAwait(false);
            var connection = new Connection(_host, stream);
            _host.Loop.Post(new Work(null, _ => connection.Start(frame => Receive(connection, frame), () => { }), null));
        }
        catch (Exception error) when (Connection.IsBroken(error))
        {
            socket.Dispose();
        }
    }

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
