using System.Reflection;
using Labs.Framework;
using Labs.Simulation;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Gives one server reliable FIFO links to the servers of its group, for labs whose algorithm assumes such links.</summary>
/// <remarks>
/// <para>Each link is a stop-and-wait protocol. The sender numbers its messages from 1, and resends the oldest one until it is
/// acknowledged. The receiver uses the numbers to drop duplicates. All state is in memory, so the links don't survive a restart.</para>
/// <para>The links are built on the node's ordinary RPCs: each message travels in a <c>Packet&lt;T&gt;</c> request, whose reply is the
/// acknowledgement. So every injected fault applies to the links, and they also work in a real process. The price is one round trip per
/// message.</para>
/// </remarks>
/// <param name="timeout">How long each attempt waits for its acknowledgement.</param>
internal sealed class FifoLinks(INode node, TimeSpan timeout) : IFifoLinks
{
    // All three arrays are indexed by the other server's number. A packet stays in its queue until it has been acknowledged.
    private readonly Queue<QueuedPacket>?[] _queues = new Queue<QueuedPacket>?[node.GroupSize];
    private readonly int[] _lastSentNumbers = new int[node.GroupSize];
    private readonly int[] _lastReceivedNumbers = new int[node.GroupSize];

    public void Send<TMessage>(int receiver, TMessage message)
        where TMessage : class
    {
        ArgumentOutOfRangeException.ThrowIfNegative(receiver);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(receiver, node.GroupSize);
        // Copy the message now, because the sender may change it while it waits in the queue.
        var copy = MessageCodec.Decode<TMessage>(MessageCodec.Encode(message));
        _lastSentNumbers[receiver]++;
        var queue = _queues[receiver] ??= [];
        // In a traced simulation, the student's source line has been noted for the next send. Take it now, and restore it for each attempt.
        var origin = SourceMarks.Kernel?.LineRecorders?.Sources.TakeEffectOrigin();
        queue.Enqueue(new QueuedPacket(Pack(_lastSentNumbers[receiver], copy), origin));
        // TransmitAsync runs for as long as the queue has packets, so it needs starting only if the queue was empty.
        if (queue.Count == 1)
            node.Start(() => TransmitAsync(node.Connect($"server/{receiver}"), queue));
    }

    public void Handle<TMessage>(Action<int, TMessage> handler)
        where TMessage : class
    {
        if (!typeof(TMessage).IsAbstract || Shape.Of<TMessage>() is not AbstractShape<TMessage> shape)
        {
            HandleExactly(handler);
            return;
        }

        // The handler of an abstract record must get all derived records, which its serializer (Shape) lists as Kinds. Each of them arrives
        // as a different Packet<T>, so register the handler once for each.
        var handle = typeof(FifoLinks).GetMethod(nameof(HandleExactly), BindingFlags.Instance | BindingFlags.NonPublic)!;
        foreach (var kind in shape.Kinds)
            handle.MakeGenericMethod(kind).Invoke(this, BindingFlags.DoNotWrapExceptions, null, [handler], null);
    }

    // The receiver picks the handler by the packet's type. So if TMessage is abstract, the packet must be of the message's runtime type.
    private IRequest<Ack> Pack<TMessage>(int number, TMessage message)
        where TMessage : class => typeof(TMessage).IsAbstract
        ? (IRequest<Ack>)Activator.CreateInstance(typeof(Packet<>).MakeGenericType(message.GetType()), node.Id, number, message)!
        : new Packet<TMessage>(node.Id, number, message);

    private void HandleExactly<TMessage>(Action<int, TMessage> handler)
        where TMessage : class => node.Handle((Packet<TMessage> packet) =>
    {
        // A duplicate skips the handler, but is acknowledged again, because the first acknowledgement may have been lost.
        if (packet.Number > _lastReceivedNumbers[packet.From])
        {
            _lastReceivedNumbers[packet.From] = packet.Number;
            handler(packet.From, packet.Message);
        }

        return new Ack();
    });

    private async Task TransmitAsync(IPeer peer, Queue<QueuedPacket> queue)
    {
        while (queue.Count > 0)
        {
            var next = queue.Peek();
            SourceMarks.Kernel?.LineRecorders?.Sources.SetEffectOrigin(next.Origin);
            var ack = await peer.CallAsync(next.Packet, timeout);
            // Null means that no reply came. The packet may have arrived all the same.
            if (ack is null)
                await node.Delay(timeout / 2);
            else
                queue.Dequeue();
        }
    }

    // Origin is the student's line that called Send; null unless the run is traced. The trace attributes every attempt to that line.
    private sealed record QueuedPacket(IRequest<Ack> Packet, Origin? Origin);
}
