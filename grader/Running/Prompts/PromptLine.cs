using System.Text;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>The input line of the prompt.</summary>
/// <remarks>Messages that arrive while the user types are printed above it. Without a terminal, there is no input line: commands are read
/// and messages are printed as they come.</remarks>
internal sealed class PromptLine(CommandContext context)
{
    private const string Mark = "> ";
    private const string Erase = "\r\u001b[K";

    private readonly Lock _lock = new();
    private readonly StringBuilder _text = new();
    private readonly List<string> _history = [];
    private bool _isShown;

    /// <summary>Whether a user types the commands on a terminal.</summary>
    /// <remarks>If not, they come from a script.</remarks>
    public bool IsTerminal => context.IsInteractive;

    // Windows sets no TERM. There, the console itself lets the user edit a line.
    private bool HasInputLine => IsTerminal && context.Variable("TERM") is not (null or "" or "dumb");

    // Only one row can be erased, so the beginning of a long text is left out. Some terminals don't know their width.
    private string Shown
    {
        get
        {
            int most = context.WindowWidth!() - Mark.Length - 1;
            return most <= 0 || _text.Length <= most ? _text.ToString() : _text.ToString(_text.Length - most, most);
        }
    }

    public void Print(string line)
    {
        lock (_lock)
        {
            if (_isShown) context.Output.Write(Erase);
            context.Print(line);
            if (_isShown) context.Output.Write($"{Mark}{Shown}");
            context.Output.Flush();
        }
    }

    /// <summary>Waits for a command.</summary>
    /// <returns>The command; null at the end of the input.</returns>
    public string? Read()
    {
        if (!HasInputLine) return context.Input.ReadLine();
        Show(true);
        try
        {
            int at = _history.Count;
            while (true)
            {
                var key = context.ReadKey!();
                if (key.Key == ConsoleKey.Enter) return Enter();
                if (key is { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control } && _text.Length == 0) return null;
                lock (_lock)
                {
                    Edit(key, ref at);
                    context.Output.Write($"{Erase}{Mark}{Shown}");
                    context.Output.Flush();
                }
            }
        }
        finally
        {
            Show(false);
        }
    }

    /// <summary>Moves to a new line, after something else has ended the wait for a command.</summary>
    public void Leave()
    {
        if (_isShown) Show(false);
    }

    private void Edit(ConsoleKeyInfo key, ref int at)
    {
        if (key.Key is ConsoleKey.UpArrow or ConsoleKey.DownArrow)
        {
            at = Math.Clamp(at + (key.Key == ConsoleKey.UpArrow ? -1 : 1), 0, _history.Count);
            _text.Clear().Append(at < _history.Count ? _history[at] : "");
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

    private void Show(bool isShown)
    {
        lock (_lock)
        {
            _isShown = isShown;
            context.Output.Write(isShown ? Mark : "\n");
            context.Output.Flush();
        }
    }
}
