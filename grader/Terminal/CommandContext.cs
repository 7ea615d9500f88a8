using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Labs.Grader.Terminal;

/// <summary>The console, the working directory and the environment of one command.</summary>
/// <remarks>
/// <para>The grader's tests run many commands in parallel in one process, each with its own context. The rest of this folder is the output
/// code that all reports share. It fits lines to a terminal's window, and leaves them whole for files and pipes.</para>
/// <para>A change must preserve this: a command gets all these things from its context, and never from <c>Console</c> or
/// <c>Environment</c>; <c>TidyTests</c> checks that. A path from the command line goes through <see cref="PathOf"/>, so that messages can
/// show it as the user typed it.</para>
/// </remarks>
/// <param name="Output">The standard output, to which any thread may write.</param>
/// <param name="Error">The standard error, to which any thread may write.</param>
/// <param name="Folder">The working directory.</param>
/// <param name="Variable">Reads an environment variable; returns null if it is not set.</param>
internal sealed record CommandContext(TextReader Input, TextWriter Output, TextWriter Error, string Folder, Func<string, string?> Variable)
{
    /// <summary>The token that Ctrl-C cancels.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>Waits for a key, without showing it; null unless the input is a terminal.</summary>
    public Func<ConsoleKeyInfo>? ReadKey { get; init; }

    /// <summary>Returns the width of the window; null unless the output is a terminal.</summary>
    public Func<int>? WindowWidth { get; init; }

    public bool IsErrorOnTerminal { get; init; }

    /// <summary>The value of <c>--encoding</c>, which each path from <see cref="PathOf"/> carries; null if the command has no such
    /// option.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>Whether a user types the input and sees the output.</summary>
    public bool IsInteractive => ReadKey is not null && WindowWidth is not null;

    public static CommandContext OfProcess(CancellationToken cancel) =>
        new(Console.In, Console.Out, Console.Error, Environment.CurrentDirectory, Environment.GetEnvironmentVariable)
        {
            Cancel = cancel,
            ReadKey = Console.IsInputRedirected ? null : () => Console.ReadKey(intercept: true),
            WindowWidth = Console.IsOutputRedirected ? null : () => Console.WindowWidth,
            IsErrorOnTerminal = !Console.IsErrorRedirected,
        };

    /// <summary>Returns a context whose lines are fitted to the window. Files and pipes get them as they are.</summary>
    public CommandContext InWindow() => this with
    {
        Output = WindowWidth is null ? Output : new WindowWriter(Output, Width),
        Error = IsErrorOnTerminal ? new WindowWriter(Error, Width) : Error,
    };

    /// <summary>Resolves a path that the user has given.</summary>
    [return: NotNullIfNotNull(nameof(given))]
    public UserPath? PathOf(string? given) =>
        given is null ? null : new(given, Path.IsPathRooted(given) ? given : Path.Combine(Folder, given)) { Encoding = Encoding };

    public void Print(string line) => Output.WriteLine(line);

    // Some terminals don't know their width.
    private int Width() => WindowWidth?.Invoke() is > 0 and int width ? width : Screen.Width;
}
