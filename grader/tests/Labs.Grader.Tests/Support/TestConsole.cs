using Spectre.Console;

namespace Labs.Grader.Tests;

/// <summary>Creates the console for a test that prints a report itself.</summary>
internal static class TestConsole
{
    /// <summary>Creates a console that behaves the same in each environment, such as a job of GitHub.</summary>
    public static IAnsiConsole On(IAnsiConsoleOutput output, AnsiSupport ansi = AnsiSupport.No) =>
        AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = ansi,
            ColorSystem = ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
            Out = output,
        });
}
