namespace Labs.Testing;

/// <summary>The result of a command at the prompt of <c>labs run</c>, with the lines to print for the user.</summary>
public sealed record CommandReply(CommandOutcome Outcome, params IReadOnlyList<string> Lines);
