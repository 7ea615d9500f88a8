using Labs.Grader.Terminal;

namespace Labs.Grader.Questions;

/// <summary>Prints the prompts of a practice quiz or a bug hunt, and reads the student's answers from a terminal or a pipe.</summary>
/// <param name="input">The answers, one per line.</param>
internal sealed class Dialogue(TextReader input, TextWriter output, CancellationToken cancel)
{
    /// <summary>Whether to print each answer after its prompt. A terminal shows what is typed, but not piped input.</summary>
    public bool Echoes { get; init; }

    /// <summary>Uses a command's input and output. The command's <c>ReadKey</c> is null unless the input is a terminal.</summary>
    public static Dialogue FromContext(CommandContext context) =>
        new(context.Input, context.Output, context.Cancel) { Echoes = context.ReadKey is null };

    public void Say(string text = "") => output.WriteLine(text);

    /// <summary>Prints an excerpt of code under the path of its file.</summary>
    public void Show(CodeLines lines) => Say($"{Reporting.PlainText.Line(lines.Path)}\n{lines.Text}");

    /// <summary>Waits for an answer; returns null at the end of the input.</summary>
    /// <exception cref="OperationCanceledException">The student pressed Ctrl-C.</exception>
    public string? Ask(string prompt)
    {
        output.Write($"{prompt} ");
        output.Flush();
        string? answer = null;
        try
        {
            // Reading from a console can't be canceled, so block another thread on it. Piped input may begin with a byte order mark.
            answer = Task.Run(input.ReadLine, cancel).WaitAsync(cancel).GetAwaiter().GetResult()?.Trim('\uFEFF').Trim();
            return answer;
        }
        finally
        {
            // After Ctrl-C or the end of the input, nobody has pressed Enter, so the prompt's line must still be ended.
            if (Echoes || answer is null) Say(Reporting.PlainText.Line(answer ?? ""));
        }
    }
}
