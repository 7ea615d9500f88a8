namespace Labs.KvRaftLab.Tests;

/// <summary>A command that was submitted to a server, with its result.</summary>
/// <param name="Server">The server that got the command.</param>
/// <param name="Text">The command.</param>
public sealed record Command(Server Server, string Text)
{
    private const int ShownMax = 40;

    private readonly TaskCompletionSource _over = new();

    /// <summary>Whether the server has answered, or crashed.</summary>
    public bool IsOver => _over.Task.IsCompleted;

    /// <summary>A task that completes when the server has answered or crashed.</summary>
    public Task Over => _over.Task;

    /// <summary>The machine's answer; <see langword="null"/> if there is none yet, or if the server returned <see
    /// langword="null"/>.</summary>
    public string? Answer { get; private set; }

    /// <summary>The scenario's call of the server; <see langword="null"/> until it has begun.</summary>
    internal Task? Call { get; set; }

    /// <summary>Formats the text of a command for a message.</summary>
    internal static string Show(string text) => text.Length switch
    {
        0 => "the empty command",
        <= ShownMax => text,
        _ => $"{text[..(ShownMax / 2)].TrimEnd('.', ' ')} ({text.Length:N0} characters)",
    };

    /// <summary>Formats a command for a message that contrasts it with another command, and shows where the two differ.</summary>
    internal static string Contrast(string text, string other) => Show(text) == Show(other) ? TraceText.Contrast(text, other) : Show(text);

    internal void End(string? answer)
    {
        Answer = answer;
        _over.SetResult();
    }
}
