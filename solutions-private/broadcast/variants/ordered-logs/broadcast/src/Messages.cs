// Differs from the reference: a request has the part of a log that its receiver has not confirmed.
using Labs.Framework;

namespace Labs.BroadcastLab;

internal sealed record Batch(List<int> Values) : IRequest<Stored>;

internal sealed record Stored;
