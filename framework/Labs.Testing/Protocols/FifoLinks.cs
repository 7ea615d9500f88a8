using Labs.Framework;
using Labs.Wire;

namespace Labs.Testing;

/// <summary>Makes reliable FIFO links from calls: a message is sent again until it is acknowledged, and only then the next one.</summary>
/// <remarks>It uses only its node, so it also runs in a real process.</remarks>
/// <param name="node">The server's node.</param>
/// <param name="timeout">The time for which a call waits for its acknowledgement.</param>
internal sealed class FifoLinks(INode node, TimeSpan timeout) : IFifoLinks
{
    private readonly Queue<IRequest<Ack>>?[] _queues = new Queue<IRequest<Ack>>?[node.GroupSize];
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
        queue.Enqueue(new Of<TMessage>.Packet(node.Id, _sent[receiver], copy));
        if (queue.Count == 1)
            node.Start(() => TransmitAsync(node.Connect($"server/{receiver}"), queue));
    }

    public void Handle<TMessage>(Action<int, TMessage> handler)
        where TMessage : class => node.Handle((Of<TMessage>.Packet packet) =>
    {
        if (packet.Number > _received[packet.From])
        {
            _received[packet.From] = packet.Number;
            handler(packet.From, packet.Message);
        }

        return new Ack();
    });

    private async Task TransmitAsync(IPeer peer, Queue<IRequest<Ack>> queue)
    {
        while (queue.Count > 0)
        {
            var ack = await peer.CallAsync(queue.Peek(), timeout);
            if (ack is null)
                await node.Delay(timeout / 2);
            else
                queue.Dequeue();
        }
    }

    private sealed record Ack;

    // The record is nested, because plans would call a generic one Packet`1.
    private static class Of<TMessage>
    {
        public sealed record Packet(int From, int Number, TMessage Message) : IRequest<Ack>;
    }
}
