using System.Reflection;
using Labs.Framework;
using Labs.Simulation;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Makes reliable FIFO links from calls: a message is sent again until it is acknowledged, and only then the next one.</summary>
/// <remarks>The links are built on ordinary calls, and not on a separate network. So all faults and all steps of a search apply to them,
/// and they also run in a real process. The price is one round trip for each message on a link.</remarks>
/// <param name="timeout">The time for which a call waits for its acknowledgement.</param>
internal sealed class FifoLinks(INode node, TimeSpan timeout) : IFifoLinks
{
    private readonly Queue<Waiting>?[] _queues = new Queue<Waiting>?[node.GroupSize];
    private readonly int[] _sent = new int[node.GroupSize];
    private readonly int[] _received = new int[node.GroupSize];

    public void Send<TMessage>(int receiver, TMessage message)
        where TMessage : class
    {
        ArgumentOutOfRangeException.ThrowIfNegative(receiver);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(receiver, node.GroupSize);
        var copy = MessageCodec.Decode<TMessage>(MessageCodec.Encode(message));
        _sent[receiver]++;
        var queue = _queues[receiver] ??= [];
        var origin = SourceMarks.Kernel?.Lines?.Sources.TakeActing();
        queue.Enqueue(new Waiting(Pack(_sent[receiver], copy), origin));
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

        var handle = typeof(FifoLinks).GetMethod(nameof(HandleExactly), BindingFlags.Instance | BindingFlags.NonPublic)!;
        foreach (var kind in shape.Kinds)
            handle.MakeGenericMethod(kind).Invoke(this, BindingFlags.DoNotWrapExceptions, null, [handler], null);
    }

    // As in a call, the message's own type chooses the handler, even if the sender knows only its abstract record.
    private IRequest<Ack> Pack<TMessage>(int number, TMessage message)
        where TMessage : class => typeof(TMessage).IsAbstract
        ? (IRequest<Ack>)Activator.CreateInstance(typeof(Packet<>).MakeGenericType(message.GetType()), node.Id, number, message)!
        : new Packet<TMessage>(node.Id, number, message);

    private void HandleExactly<TMessage>(Action<int, TMessage> handler)
        where TMessage : class => node.Handle((Packet<TMessage> packet) =>
    {
        if (packet.Number > _received[packet.From])
        {
            _received[packet.From] = packet.Number;
            handler(packet.From, packet.Message);
        }

        return new Ack();
    });

    private async Task TransmitAsync(IPeer peer, Queue<Waiting> queue)
    {
        while (queue.Count > 0)
        {
            var next = queue.Peek();
            SourceMarks.Kernel?.Lines?.Sources.SetActing(next.Origin);
            var ack = await peer.CallAsync(next.Packet, timeout);
            if (ack is null)
                await node.Delay(timeout / 2);
            else
                queue.Dequeue();
        }
    }

    // The origin is the student's line that has sent the message, if the run is traced.
    private sealed record Waiting(IRequest<Ack> Packet, Origin? Origin);
}
