using System.Net;
using System.Net.Sockets;

namespace Labs.Runtime;

/// <summary>Sends requests to one other process, and matches the replies to the pending calls by number.</summary>
/// <remarks>
/// <para>The route connects on demand, and buffers requests until the connection is open. If the connection fails or breaks, all pending
/// calls end without a reply, and the next request connects again. No request is ever resent; retrying is up to the student's code.</para>
/// <para>A call that ends without a reply returns null to the student's code. <see cref="Call.EndWithoutReply"/> ends a call in this way
/// after a short random delay.</para>
/// <para>Only the event loop's thread, which runs all nodes of this process, can use this class. Connecting continues on other threads, and
/// posts its outcome back to the loop.</para>
/// </remarks>
internal sealed class Route(NodeHost host, int port)
{
    // The limit for connecting and the handshake together.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    // Keyed by the call's number, which the request and its reply carry as Frame.Call. A call removes itself when it ends.
    private readonly Dictionary<long, Call> _pendingCalls = [];

    // Requests that wait for the connection to open. Their total size is limited.
    private readonly Backlog _waiting = new();

    private Connection? _connection;
    private bool _isConnecting;
    private long _lastCallNumber;

    public void Send(Call call, string type, byte[] payload)
    {
        var frame = new Frame(++_lastCallNumber, call.Caller.Address, call.Target, type, payload);
        // Both sending and buffering fail if too much is already waiting.
        if (!(_connection?.Send(frame) ?? _waiting.TryAdd(frame)))
        {
            call.EndWithoutReply();
            return;
        }

        // A node holds back its requests until its earlier saves are on the disk, so the call may already have timed out. The request is
        // still sent, but the call must not be registered, because nothing would remove it again.
        if (!call.IsDone)
        {
            _pendingCalls.Add(frame.Call, call);
            call.Ended = () => _pendingCalls.Remove(frame.Call);
        }

        if (_connection is null && !_isConnecting)
        {
            _isConnecting = true;
            _ = ConnectAsync();
        }
    }

    /// <summary>Ends all pending calls to one node of that process without a reply.</summary>
    public void EndCallsTo(string target)
    {
        foreach (var call in _pendingCalls.Values.Where(call => call.Target == target))
            call.EndWithoutReply();
    }

    private async Task ConnectAsync()
    {
        var socket = LoopbackSocket.Create();
        try
        {
            using var timeout = new CancellationTokenSource(ConnectTimeout);
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), timeout.Token).ConfigureAwait(false);
            // If nothing listens on the port, the system may pick that same port as the socket's source, and TCP then connects it to
            // itself.
            if (Equals(socket.LocalEndPoint, socket.RemoteEndPoint))
                throw new IOException("The socket is connected to itself.");
            var stream = new NetworkStream(socket, ownsSocket: true);
            // Both ends prove that they know the run's secret key.
            await Handshake.DialAsync(stream, host.Options.Key, timeout.Token).ConfigureAwait(false);
            var connection = new Connection(host, stream);
            host.Loop.Post(new Work(Owner: null, _ => OnOpened(connection), null));
        }
        catch (Exception error) when (Connection.IsBroken(error))
        {
            socket.Dispose();
            host.Loop.Post(new Work(Owner: null, _ => OnClosed(), null));
        }
    }

    private void OnOpened(Connection connection)
    {
        _isConnecting = false;
        _connection = connection;
        _connection.Start(Receive, closed: OnClosed);
        // If the connection has to drop a request here, that call ends by its timeout.
        foreach (var frame in _waiting.TakeAll())
            _connection.Send(frame);
    }

    private void Receive(Frame frame)
    {
        // Ignore a late reply to a call that has already ended.
        if (!_pendingCalls.TryGetValue(frame.Call, out var call))
            return;
        // Drop the reply if a simulated partition now separates this process from the target. Otherwise end the call as the caller's code.
        if (host.Network.IsCut(call.Target))
            call.EndWithoutReply();
        else
            call.Caller.Post(_ => call.End(frame.Payload), null);
    }

    /// <summary>Discards the unsent requests and ends all calls, after the connection has closed or could not be opened.</summary>
    private void OnClosed()
    {
        _connection = null;
        _isConnecting = false;
        _waiting.TakeAll();
        foreach (var call in _pendingCalls.Values)
            call.EndWithoutReply();
    }
}
