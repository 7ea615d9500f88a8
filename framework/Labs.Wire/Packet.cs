using Labs.Framework;

namespace Labs.Wire;

/// <summary>The request that carries a student's message over a FIFO link, which delivers messages once and in order.</summary>
/// <remarks>The link resends a packet until it gets an <see cref="Ack"/>, so the receiver may get duplicates.</remarks>
/// <param name="From">The sending node's ID.</param>
/// <param name="Number">The message's sequence number on its link, starting at 1, by which the receiver detects duplicates.</param>
internal sealed record Packet<TMessage>(int From, int Number, TMessage Message) : IRequest<Ack>;

/// <summary>Acknowledges a packet, so that the sender stops resending it.</summary>
internal sealed record Ack;
