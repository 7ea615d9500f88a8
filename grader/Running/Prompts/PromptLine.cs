using System.Text;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>A minimal line editor for the prompt of <c>labs run</c>, which keeps messages from garbling the command being typed.</summary>
/// <remarks>
/// <para>Servers can report something, such as a new leader, at any moment and from other threads. <see cref="Print"/> then erases the
/// input line, prints the message, and redraws the input line below it. The lock keeps key presses from interfering.</para>
/// <para>If the commands come from a script, or the terminal may lack escape codes, there is no input line: whole lines are read, and
/// messages are printed as they come.</para>
/// </remarks>
internal sealed class PromptLine(CommandContext context)
{
    private const string PromptMark = "> ";

    // Returns to the start of the row, and clears the row with an ANSI escape code.
    private const string EraseRow = "\r\u001b[K";

    private readonly Lock _lock = new();
    private readonly StringBuilder _text = new();
    private readonly List<string> _history = [];

    // Whether the input line is on the screen, which it is while Read waits for keys.
    private bool _isShown;

    /// <summary>Whether a user types the commands on a terminal. If not, they come from a script.</summary>
    public bool IsTerminal => context.IsInteractive;

    // TERM tells whether the terminal understands escape codes. Windows sets no TERM, but its console lets the user edit a line anyway.
    private bool HasInputLine => IsTerminal && context.Variable("TERM") is not (null or "" or "dumb");

    // EraseRow clears only one row, so the text must not wrap: show only as much of its end as fits, with a column left for the cursor. A
    // terminal that doesn't know its width gets the whole text.
    private string VisibleText
    {
        get
        {
            // WindowWidth and ReadKey are null only without a terminal, and then there is no input line.
            int columns = context.WindowWidth!() - PromptMark.Length - 1;
            return columns <= 0 || _text.Length <= columns ? _text.ToString() : _text.ToString(_text.Length - columns, columns);
        }
    }

    public void Print(string line)
    {
        lock (_lock)
        {
            if (_isShown) context.Output.Write(EraseRow);
            context.Print(line);
            if (_isShown) context.Output.Write($"{PromptMark}{VisibleText}");
            context.Output.Flush();
        }
    }

    /// <summary>Waits for a command.</summary>
    /// <returns>The command; null at the end of the input.</returns>
    public string? Read()
    {
        if (!HasInputLine) return context.Input.ReadLine();
        Show(isShown: true);
        try
        {
            int historyIndex = _history.Count;
            while (true)
            {
                // ReadKey blocks, so it must stay outside the lock. It doesn't echo the key.
                var key = context.ReadKey!();
                if (key.Key == ConsoleKey.Enter) return Enter();
                if (key is { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control } && _text.Length == 0) return null;
                lock (_lock)
                {
                    Edit(key, ref historyIndex);
                    context.Output.Write($"{EraseRow}{PromptMark}{VisibleText}");
                    context.Output.Flush();
                }
            }
        }
        finally
        {
            Show(isShown: false);
        }
    }

    /// <summary>Moves the cursor off the input line, for a caller that has abandoned a <see cref="Read"/>, as on Ctrl-C.</summary>
    public void Leave()
    {
        if (_isShown) Show(isShown: false);
    }

    // Text is edited only at its end. historyIndex is the command that the arrow keys have recalled, or _history.Count for a new one.
    private void Edit(ConsoleKeyInfo key, ref int historyIndex)
    {
        if (key.Key is ConsoleKey.UpArrow or ConsoleKey.DownArrow)
        {
            historyIndex = Math.Clamp(historyIndex + (key.Key == ConsoleKey.UpArrow ? -1 : 1), 0, _history.Count);
            _text.Clear().Append(historyIndex < _history.Count ? _history[historyIndex] : "");
        }
        else if (key.Key == ConsoleKey.Backspace)
        {
            _text.Length = Math.Max(0, _text.Length - 1);
        }
        else if (key is { Key: ConsoleKey.U, Modifiers: ConsoleModifiers.Control })
        {
            _text.Clear();
        }
        else if (!char.IsControl(key.KeyChar))
        {
            _text.Append(key.KeyChar);
        }
    }

    private string Enter()
    {
        lock (_lock)
        {
            string text = _text.ToString();
            if (text.Length > 0) _history.Add(text);
            _text.Clear();
            return text;
        }
    }

    // Starts a new input line (true), or ends the current one and leaves its text on the screen (false).
    private void Show(bool isShown)
    {
        lock (_lock)
        {
            _isShown = isShown;
            context.Output.Write(isShown ? PromptMark : "\n");
            context.Output.Flush();
        }
    }
}
