namespace Labs.Testing;

/// <summary>The answer to a <see cref="CommandCall"/>.</summary>
public sealed record CommandReply(CommandOutcome Outcome, params IReadOnlyList<string> Lines);
