// Differs from the reference: a value names the values just before it, and a request has no sender.
using Labs.Framework;

namespace Labs.BroadcastLab;

internal sealed record Entry(int Value, int[] Predecessors) : IRequest<Stored>;

internal sealed record Stored;
