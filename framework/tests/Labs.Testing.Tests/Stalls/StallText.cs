namespace Labs.Testing.Tests;

/// <summary>Writes the chain of a stall as text, so that tests can compare it.</summary>
internal static class StallText
{
    public static IEnumerable<string> Lines(this Stall stall) =>
        stall.Clues.Select(clue => clue.Source is { } line ? $"  {clue.Text} ({line.File}:{line.Line})." : $"  {clue.Text}.");
}
