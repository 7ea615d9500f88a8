using System.Text;

namespace Labs.Grader.Terminal;

/// <summary>A terminal that fits each whole line to its window. Other text, such as a prompt, passes as it is.</summary>
/// <param name="width">Returns the present width of the window.</param>
internal sealed class WindowWriter(TextWriter terminal, Func<int> width) : TextWriter
{
    /// <inheritdoc/>
    public override Encoding Encoding => terminal.Encoding;

    private TextWriter Terminal => terminal;

    /// <summary>Returns the writer that leaves the lines of <paramref name="writer"/> as they are.</summary>
    public static TextWriter Beneath(TextWriter writer) => writer is WindowWriter window ? window.Terminal : writer;

    /// <inheritdoc/>
    public override void WriteLine(string? value) => terminal.WriteLine(WindowLine.Fit(value ?? "", width()));

    /// <inheritdoc/>
    public override void Write(char value) => terminal.Write(value);

    /// <inheritdoc/>
    public override void Write(string? value) => terminal.Write(value);

    /// <inheritdoc/>
    public override void Flush() => terminal.Flush();
}
