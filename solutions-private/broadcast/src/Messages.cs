using Labs.Framework;

namespace Labs.BroadcastLab;

/// <summary>A broadcast value.</summary>
/// <param name="Sender">The server that has broadcast it.</param>
/// <param name="Past">Its vector clock: for each server, the number of that server's values that precede it.</param>
/// <param name="Value">The value.</param>
internal sealed record Post(int Sender, int[] Past, int Value);

/// <summary>Passes a value on, and tells the receiver that the server <c>Holder</c> has it.</summary>
internal sealed record Relay(int Holder, Post Post) : IRequest<Received>;

/// <summary>Says that a relay has arrived.</summary>
internal sealed record Received;
