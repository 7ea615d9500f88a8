namespace Labs.KvRaftLab.Tests;

/// <summary>Tracks one call of <c>SubmitAsync</c>, so that a scenario can submit a command without waiting and look at the outcome
/// later.</summary>
/// <remarks>A command is either still waiting or <i>over</i>. If it is over without an <see cref="Answer"/>, it may or may not be
/// executed.</remarks>
/// <param name="Server">The server to which the command was submitted.</param>
/// <param name="Text">The command's bytes, as one character per byte.</param>
public sealed record Command(Server Server, string Text)
{
    private const int ShownLengthMax = 40;

    private readonly TaskCompletionSource _completion = new();

    /// <summary>Whether the call has returned, with an answer or with null, or the server has crashed.</summary>
    public bool IsOver => _completion.Task.IsCompleted;

    /// <summary>A task that completes when <see cref="IsOver"/> becomes true.</summary>
    public Task Completion => _completion.Task;

    /// <summary>The state machine's answer; <see langword="null"/> while the call is waiting, or if the server returned null or
    /// crashed.</summary>
    public string? Answer { get; private set; }

    /// <summary>The task of the call into the server, by which a failure report finds that call; <see langword="null"/> until the call has
    /// begun.</summary>
    internal Task? Call { get; set; }

    /// <summary>Formats a command for a failure message, and abbreviates it if it is long.</summary>
    internal static string Show(string text) => text.Length switch
    {
        0 => "the empty command",
        <= ShownLengthMax => text,
        _ => $"{text[..(ShownLengthMax / 2)].TrimEnd('.', ' ')} ({text.Length:N0} characters)",
    };

    /// <summary>Formats a command like <see cref="Show"/>, unless that would make it look the same as <paramref name="other"/>. In that
    /// case, it shows where the two differ.</summary>
    internal static string ShowDifference(string text, string other) => Show(text) == Show(other)
        ? TraceText.Contrast(text, other)
        : Show(text);

    /// <summary>Records the outcome of the call, once: its answer, or null if the server returned null or crashed.</summary>
    internal void End(string? answer)
    {
        Answer = answer;
        _completion.SetResult();
    }
}
