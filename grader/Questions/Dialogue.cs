using Labs.Grader.Terminal;

namespace Labs.Grader.Questions;

/// <summary>Asks a student for answers, at a terminal or through a pipe.</summary>
/// <param name="input">The answers, one on each line.</param>
internal sealed class Dialogue(TextReader input, TextWriter output, CancellationToken cancel)
{
    /// <summary>Whether answers are printed, because no terminal shows them.</summary>
    public bool Echoes { get; init; }

    public static Dialogue On(CommandContext context) =>
        new(context.Input, context.Output, context.Cancel) { Echoes = context.ReadKey is null };

    public void Say(string text = "") => output.WriteLine(text);

    /// <summary>Prints some lines of code, with their file.</summary>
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
            // Reading from a console can't be canceled, so another thread waits for it.
            answer = Task.Run(input.ReadLine, cancel).WaitAsync(cancel).GetAwaiter().GetResult()?.Trim('\uFEFF').Trim();
            return answer;
        }
        finally
        {
            if (Echoes || answer is null) Say(Reporting.PlainText.Line(answer ?? ""));
        }
    }
}
