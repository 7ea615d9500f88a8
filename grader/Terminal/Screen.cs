using Spectre.Console;

namespace Labs.Grader.Terminal;

/// <summary>The console that commands print on.</summary>
internal static class Screen
{
    /// <summary>The width of a small terminal.</summary>
    public const int Width = 80;

    private const int PlainWidth = 160;
    private const string EraseBelow = "\e[0J";

    /// <summary>Opens the standard output, with colours and progress bars on a terminal, and plain lines anywhere else.</summary>
    public static IAnsiConsole Open(CommandContext context)
    {
        bool isTerminal = context.WindowWidth is not null;
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = isTerminal ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isTerminal ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = isTerminal ? InteractionSupport.Detect : InteractionSupport.No,
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
            Out = new AnsiConsoleOutput(WindowWriter.Beneath(context.Output)),
        });
        if (!isTerminal) console.Profile.Width = PlainWidth;
        return console;
    }

    /// <summary>Prints a line, and fits it to a terminal. The console's own layout would break commands, even in a pipe.</summary>
    public static void Print(this IAnsiConsole console, string line) => console.PrintFitted(console.Fit(line));

    /// <summary>Prints rows that already fit the window.</summary>
    public static void PrintFitted(this IAnsiConsole console, string rows) => console.Profile.Out.Writer.WriteLine(rows);

    /// <summary>Prints lines as they are, while <see cref="Watch"/> runs. Any thread may call this.</summary>
    public static void PrintAboveBar(this IAnsiConsole console, IEnumerable<string> lines)
    {
        string newLine = console.Profile.Out.Writer.NewLine;
        string text = string.Join(newLine, lines);
        // The console moves its bar only below what it writes itself, and a control code is the only text that it doesn't wrap.
        if (console.Profile.Capabilities is { Interactive: true, Ansi: true }) console.Write(new ControlCode(EraseBelow + text + newLine));
        else console.PrintFitted(text);
    }

    /// <summary>Breaks a line between its words if the output is a terminal.</summary>
    public static string Fit(this IAnsiConsole console, string line) =>
        console.Profile.Out.IsTerminal ? WindowLine.Fit(line, console.Profile.Width) : line;

    /// <summary>Runs work of unknown length behind a spinner if the output is a terminal.</summary>
    /// <param name="first">The first text beside it.</param>
    /// <param name="run">The work, which gets a function that changes the text.</param>
    public static T Spin<T>(this IAnsiConsole console, string first, Func<Action<string>, T> run) =>
        console.Profile.Capabilities.Interactive
            ? console.Status().Start(first, context => run(text => context.Status = text))
            : run(_ => { });

    /// <summary>Runs some work behind a progress bar if the output is a terminal.</summary>
    /// <param name="isQuiet">Whether to show no bar.</param>
    /// <param name="first">The first text of the bar.</param>
    /// <param name="steps">The number of steps that fill the bar.</param>
    /// <param name="run">The work, which gets the bar, or null if there is none.</param>
    public static void Watch(this IAnsiConsole console, bool isQuiet, string first, int steps, Action<ProgressTask?> run)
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
