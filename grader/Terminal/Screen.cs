using Spectre.Console;

namespace Labs.Grader.Terminal;

/// <summary>Prints a command's output, spinners and progress bars with Spectre.Console, and falls back to plain lines for files and
/// pipes.</summary>
/// <remarks>Spectre wraps any text that it renders, even in a pipe, which would break the commands that users paste. So text bypasses
/// Spectre's layout, and is wrapped by <see cref="WindowLine"/> instead, and only on a terminal.</remarks>
internal static class Screen
{
    /// <summary>The width of a small terminal, in columns.</summary>
    public const int Width = 80;

    private const int RedirectedWidth = 160;

    // The ANSI code that erases from the cursor to the end of the screen.
    private const string EraseBelow = "\e[0J";

    /// <summary>Opens the standard output, with colours and progress bars on a terminal, and plain lines anywhere else.</summary>
    public static IAnsiConsole Open(CommandContext context)
    {
        // WindowWidth is null if the output is redirected.
        bool isTerminal = context.WindowWidth is not null;
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = isTerminal ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isTerminal ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = isTerminal ? InteractionSupport.Detect : InteractionSupport.No,
            // Spectre's default enrichers would override these settings when they detect a CI service.
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
            // context.Output may word-wrap each line by itself. Take the writer underneath, because this class decides what is wrapped.
            Out = new AnsiConsoleOutput(WindowWriter.InnerWriterOf(context.Output)),
        });
        if (!isTerminal) console.Profile.Width = RedirectedWidth;
        return console;
    }

    /// <summary>Prints a line, word-wrapped if the output is a terminal.</summary>
    public static void Print(this IAnsiConsole console, string line) => console.PrintWrapped(console.Wrap(line));

    /// <summary>Prints text unchanged, because it has already been wrapped.</summary>
    public static void PrintWrapped(this IAnsiConsole console, string rows) => console.Profile.Out.Writer.WriteLine(rows);

    /// <summary>Prints lines unchanged above the progress bar of a running <see cref="RunWithProgress"/>.</summary>
    /// <remarks>Any thread may call this.</remarks>
    public static void PrintAboveBar(this IAnsiConsole console, IEnumerable<string> lines)
    {
        string newLine = console.Profile.Out.Writer.NewLine;
        string text = string.Join(newLine, lines);
        // While a bar is shown, the text must go through Spectre, or Spectre won't redraw the bar below it. Passing the text off as a
        // control code is the only way to keep Spectre from wrapping it. EraseBelow clears the old bar, which the text overwrites.
        if (console.Profile.Capabilities is { Interactive: true, Ansi: true }) console.Write(new ControlCode(EraseBelow + text + newLine));
        else console.PrintWrapped(text);
    }

    /// <summary>Breaks a line between its words if the output is a terminal.</summary>
    public static string Wrap(this IAnsiConsole console, string line) =>
        console.Profile.Out.IsTerminal ? WindowLine.Wrap(line, console.Profile.Width) : line;

    /// <summary>Runs work of unknown duration, and shows a spinner meanwhile if the output is a terminal.</summary>
    /// <param name="first">The initial text beside the spinner. Spectre parses it, like any later text, as markup.</param>
    /// <param name="run">The work, which gets a function that changes the text.</param>
    public static T RunWithSpinner<T>(this IAnsiConsole console, string first, Func<Action<string>, T> run) =>
        console.Profile.Capabilities.Interactive
            ? console.Status().Start(first, context => run(text => context.Status = text))
            : run(_ => { });

    /// <summary>Runs some work, and shows a progress bar meanwhile if the output is a terminal.</summary>
    /// <param name="isQuiet">Whether to show no bar.</param>
    /// <param name="first">The initial label of the bar. Spectre parses it as markup, so escape any square brackets.</param>
    /// <param name="steps">The number of steps that fill the bar.</param>
    /// <param name="run">The work, which gets the bar, or null if there is none.</param>
    public static void RunWithProgress(this IAnsiConsole console, bool isQuiet, string first, int steps, Action<ProgressTask?> run)
    {
        if (isQuiet || !console.Profile.Capabilities.Interactive)
        {
            run(null);
            return;
        }

        console.Progress()
            .AutoClear(true)
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new TimeLeftColumn())
            .Start(context => run(context.AddTask(first, maxValue: steps)));
    }
}
