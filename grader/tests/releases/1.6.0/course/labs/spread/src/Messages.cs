using Labs.Framework;

namespace Labs.SpreadLab;

/// <summary>Tells a peer the highest number that the sender knows.</summary>
internal sealed record HighestKnown(int Number) : IRequest<HighestNoted>;

/// <summary>Says that a number has arrived.</summary>
internal sealed record HighestNoted;
