namespace Labs.Pages.Tests;

/// <summary>The answer to a <see cref="Rumor"/>.</summary>
internal sealed record Heard(int Number);
