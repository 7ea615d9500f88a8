using Labs.Framework;

namespace Labs.Wire;

/// <summary>The request that carries a message over a FIFO link.</summary>
/// <param name="From">The sender's number.</param>
/// <param name="Number">The message's place on its link, from 1.</param>
internal sealed record Packet<TMessage>(int From, int Number, TMessage Message) : IRequest<Ack>;

/// <summary>The reply to a packet.</summary>
internal sealed record Ack;
