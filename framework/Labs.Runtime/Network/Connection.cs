using System.IO.Pipelines;
using System.Net.Sockets;
using Nerdbank.Streams;

namespace Labs.Runtime;

/// <summary>Sends and receives messages (<see cref="Frame"/>s) over one TCP connection to another process.</summary>
/// <remarks>
/// <para>A heartbeat must not get stuck behind a large snapshot. So the connection is multiplexed into two channels, one for small messages
/// and one for large ones, and a small message can overtake a large one. <c>MultiplexingStream</c>, from the Nerdbank.Streams library,
/// interleaves the channels and gives each its own flow control.</para>
/// <para>All nodes of a process run on one thread, the event loop. Messages are sent from that thread, through a
/// <see cref="ChannelSender"/>, which batches them and never blocks. They are read on other threads, and then posted to the loop.</para>
/// </remarks>
internal sealed class Connection
{
    // The size in bytes from which a payload goes through the channel for large messages.
    private const int LargePayloadMin = 64 << 10;

    // The flow-control window: how many bytes can be in transit in a channel. It is large, because the sender has to wait for the receiver
    // each time the window is used up.
    private const int WindowSize = 2 << 20;

    private readonly NodeHost _host;
    private readonly MultiplexingStream _multiplexer;
    private readonly PipeReader[] _inputs;
    private readonly ChannelSender _smallSender;
    private readonly ChannelSender _largeSender;

    /// <summary>Opens the channels.</summary>
    /// <remarks>Any thread can call this constructor.</remarks>
    /// <param name="host">The process at this end.</param>
    /// <param name="stream">The connection, after the handshake.</param>
    /// <exception cref="ObjectDisposedException">The connection has just broken.</exception>
    public Connection(NodeHost host, Stream stream)
    {
        _host = host;
        _multiplexer = MultiplexingStream.Create(stream, NewOptions());
        var (small, large) = (OpenChannel(id: 0), OpenChannel(id: 1));
        _inputs = [small.Input, large.Input];
        (_smallSender, _largeSender) = (new ChannelSender(host, small.Output, Close), new ChannelSender(host, large.Output, Close));
        // The network closes this connection when the nodes stop, or right now if they have already stopped.
        host.Network.Add(this);
    }

    /// <summary>Whether an exception only means that a connection was refused, has broken, or received invalid data.</summary>
    public static bool IsBroken(Exception error) => error
        is SocketException or IOException or InvalidDataException or OperationCanceledException or InvalidOperationException;

    /// <summary>Returns the multiplexer's options, which both ends must share.</summary>
    /// <remarks>A <i>seeded</i> channel exists from the start, without negotiation. Its ID is its index in the list. The library supports
    /// seeded channels only from version 3 of its protocol.</remarks>
    public static MultiplexingStream.Options NewOptions() => new()
    {
        ProtocolMajorVersion = 3,
        DefaultChannelReceivingWindowSize = WindowSize,
        SeededChannels = { new MultiplexingStream.ChannelOptions(), new MultiplexingStream.ChannelOptions() },
    };

    /// <summary>Starts to receive.</summary>
    /// <param name="receive">Handles each message, on the event loop.</param>
    /// <param name="closed">Runs when the connection has ended, on the event loop.</param>
    public async void Start(Action<Frame> receive, Action closed)
    {
        // The connection is over as soon as either channel ends.
        await Task.WhenAny(_inputs.Select(input => ReadAsync(input, frame => receive((Frame)frame!)))).ConfigureAwait(false);
        _host.Loop.Post(new Work(Owner: null, _ => closed(), null));
    }

    /// <summary>Sends a message.</summary>
    /// <remarks>Only the event loop's thread can call this method.</remarks>
    /// <returns>False if the message was dropped because too much is already waiting. True doesn't guarantee delivery.</returns>
    public bool Send(Frame frame) => (frame.Payload.Length < LargePayloadMin ? _smallSender : _largeSender).Send(frame);

    /// <summary>Ends the connection.</summary>
    /// <remarks>Any thread can call this method.</remarks>
    public void Close()
    {
        _host.Network.Remove(this);
        _ = _multiplexer.DisposeAsync().AsTask();
    }

    /// <summary>Attaches buffers to one of the seeded channels, and returns the ends from which to read and to which to write.</summary>
    /// <remarks>The buffers run their continuations inline, because switching threads would take longer than the work. So the event loop's
    /// thread itself sends a message, and the thread that receives a message also decodes its frame.</remarks>
    private (PipeReader Input, PipeWriter Output) OpenChannel(ulong id)
    {
        // A flush stays pending once a pipe holds pauseWriterThreshold unread bytes. That is how ChannelSender notices a slow receiver.
        var options = new PipeOptions(
            readerScheduler: PipeScheduler.Inline,
            writerScheduler: PipeScheduler.Inline,
            pauseWriterThreshold: 2 * WindowSize,
            useSynchronizationContext: false);
        var (input, output) = (new Pipe(options), new Pipe(options));
        // The multiplexer gets the opposite ends of the pipes: it sends what it reads from output, and writes what it receives to input.
        _multiplexer.AcceptChannel(
            id, new MultiplexingStream.ChannelOptions { ExistingPipe = new DuplexPipe(output.Reader, input.Writer) });
        return (input.Reader, output.Writer);
    }

    // Posts each frame of one channel to the event loop. When the channel ends or breaks, closes the whole connection.
    private async Task ReadAsync(PipeReader input, SendOrPostCallback receive)
    {
        try
        {
            ReadResult result;
            do
            {
                result = await input.ReadAsync().ConfigureAwait(false);
                var bytes = result.Buffer;
                while (Frame.TryRead(ref bytes, out var frame))
                    _host.Loop.Post(new Work(Owner: null, receive, frame));
                // What is left is an incomplete frame. Keep it, but mark it as examined, so that the next read waits for more bytes.
                input.AdvanceTo(bytes.Start, bytes.End);
            }
            while (!result.IsCompleted);
        }
        catch (Exception error) when (IsBroken(error))
        {
            // The other end died, or sent invalid data.
        }

        Close();
    }
}
