using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Labs.Grader.Terminal;

/// <summary>The console, the working directory and the environment variables of one command.</summary>
/// <remarks>
/// <para>The grader's tests run many commands in parallel in one process, so commands can't share the process's global state. A command
/// must get these things from its context, and never from <c>Console</c> or <c>Environment</c>. <c>TidyTests</c> enforces that.</para>
/// <para>For the same reason, a path from the command line must go through <see cref="PathOf"/>, which also lets messages show the path as
/// the user typed it.</para>
/// </remarks>
/// <param name="Output">The standard output, to which any thread may write.</param>
/// <param name="Error">The standard error, to which any thread may write.</param>
/// <param name="Folder">The working directory.</param>
/// <param name="Variable">Reads an environment variable; returns null if it is not set.</param>
internal sealed record CommandContext(TextReader Input, TextWriter Output, TextWriter Error, string Folder, Func<string, string?> Variable)
{
    /// <summary>The token that Ctrl-C cancels.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>Waits for a key press, without echoing it. The property is null if the input is not a terminal.</summary>
    public Func<ConsoleKeyInfo>? ReadKey { get; init; }

    /// <summary>Returns the window's current width in columns. The property is null if the output is not a terminal.</summary>
    public Func<int>? WindowWidth { get; init; }

    public bool IsErrorOnTerminal { get; init; }

    /// <summary>The encoding to assume for input files that are not Unicode, from <c>--encoding</c>; null if the command offers no such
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

    /// <summary>Returns a context that word-wraps its output to the terminal's width. Output to a file or a pipe is not wrapped.</summary>
    public CommandContext InWindow() => this with
    {
        Output = WindowWidth is null ? Output : new WindowWriter(Output, Width),
        Error = IsErrorOnTerminal ? new WindowWriter(Error, Width) : Error,
    };

    /// <summary>Resolves a path that the user has typed against this command's working directory.</summary>
    /// <returns>The path both as typed and in absolute form, with the <see cref="Encoding"/> for reading the file.</returns>
    [return: NotNullIfNotNull(nameof(given))]
    public UserPath? PathOf(string? given) =>
        given is null ? null : new(given, Path.IsPathRooted(given) ? given : Path.Combine(Folder, given)) { Encoding = Encoding };

    public void Print(string line) => Output.WriteLine(line);

    // Falls back to a default if the standard output is redirected, or if the terminal doesn't report a width.
    private int Width() => WindowWidth?.Invoke() is > 0 and int width ? width : Screen.Width;
}
