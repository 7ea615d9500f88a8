using System.Net;
using System.Net.Sockets;

namespace Labs.Runtime;

/// <summary>The connection to another process, with the calls that wait for a reply.</summary>
/// <remarks>It connects only when there is a message to send. Only the event loop's thread can use it.</remarks>
internal sealed class Route(NodeHost host, int port)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<long, Call> _calls = [];
    private readonly Backlog _waiting = new();
    private Connection? _connection;
    private bool _isConnecting;
    private long _lastCall;

    public void Send(Call call, string type, byte[] payload)
    {
        var frame = new Frame(++_lastCall, call.Caller.Address, call.Target, type, payload);
        if (!(_connection?.Send(frame) ?? _waiting.TryAdd(frame)))
        {
            call.Lose();
            return;
        }

        // While the disk held the request back, its caller may have stopped waiting.
        if (!call.IsDone)
        {
            _calls.Add(frame.Call, call);
            call.Ended = () => _calls.Remove(frame.Call);
        }

        if (_connection is null && !_isConnecting)
        {
            _isConnecting = true;
            _ = ConnectAsync();
        }
    }

    /// <summary>Ends all calls to a node without a reply.</summary>
    public void Lose(string target)
    {
        foreach (var call in _calls.Values.Where(call => call.Target == target))
            call.Lose();
    }

    private async Task ConnectAsync()
    {
        var socket = LoopbackSocket.Create();
        try
        {
            using var limit = new CancellationTokenSource(ConnectTimeout);
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), limit.Token).ConfigureAwait(false);
            // TCP lets a socket connect to itself if the system assigns it the port that it connects to.
            if (Equals(socket.LocalEndPoint, socket.RemoteEndPoint))
                throw new IOException("The socket is connected to itself.");
            var stream = new NetworkStream(socket, ownsSocket: true);
            await Handshake.DialAsync(stream, host.Options.Key, limit.Token).ConfigureAwait(false);
            var connection = new Connection(host, stream);
            host.Loop.Post(new Work(null, _ => Opened(connection), null));
        }
        catch (Exception error) when (Connection.IsBroken(error))
        {
            socket.Dispose();
            host.Loop.Post(new Work(null, _ => Closed(), null));
        }
    }

    private void Opened(Connection connection)
    {
        _isConnecting = false;
        _connection = connection;
        _connection.Start(Receive, Closed);
        foreach (var frame in _waiting.TakeAll())
            _connection.Send(frame);
    }

    private void Receive(Frame frame)
    {
        if (!_calls.TryGetValue(frame.Call, out var call))
            return;
        if (host.Network.IsCut(call.Target))
            call.Lose();
        else
            call.Caller.Post(_ => call.End(frame.Payload), null);
    }

    /// <summary>Ends all calls, because no reply can come after the connection has closed.</summary>
    private void Closed()
    {
        _connection = null;
        _isConnecting = false;
        _waiting.TakeAll();
        foreach (var call in _calls.Values)
            call.Lose();
    }
}
