using System.Text;

namespace Labs.Grader.Terminal;

/// <summary>Decorates a terminal's writer, so that each line is word-wrapped to the window without the caller having to ask.</summary>
/// <remarks>Only complete lines that are passed to <c>WriteLine</c> are wrapped. Partial lines, such as prompts, pass through
/// unchanged.</remarks>
/// <param name="width">Returns the window's current width. It is called for each line, because the user may resize the window.</param>
internal sealed class WindowWriter(TextWriter terminal, Func<int> width) : TextWriter
{
    /// <inheritdoc/>
    public override Encoding Encoding => terminal.Encoding;

    private TextWriter Terminal => terminal;

    /// <summary>Returns the underlying writer, for output that must not be wrapped. Any other kind of writer is returned as it
    /// is.</summary>
    public static TextWriter InnerWriterOf(TextWriter writer) => writer is WindowWriter window ? window.Terminal : writer;

    /// <inheritdoc/>
    public override void WriteLine(string? value) => terminal.WriteLine(WindowLine.Wrap(value ?? "", width()));

    /// <inheritdoc/>
    public override void Write(char value) => terminal.Write(value);

    /// <inheritdoc/>
    public override void Write(string? value) => terminal.Write(value);

    /// <inheritdoc/>
    public override void Flush() => terminal.Flush();
}
