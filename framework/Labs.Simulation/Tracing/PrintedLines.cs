using System.Text;

namespace Labs.Simulation;

/// <summary>Passes a submission's console output on, and also adds each line to the trace, like a line of its node's log.</summary>
/// <param name="linesMax">The number of lines after which the trace gets no more, so that they don't displace all other events.</param>
internal sealed class PrintedLines(Kernel kernel, int linesMax) : TextWriter
{
    // A trace shows no more of a line.
    private const int CharactersMax = 2001;

    private readonly StringBuilder _line = new();
    private TextWriter _output = Null;
    private Incarnation? _printer;
    private Origin? _origin;
    private int _lines;

    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>Sets the writer that gets the output, and returns this one.</summary>
    public PrintedLines Before(TextWriter output)
    {
        if (_output != output)
            (_output, NewLine) = (output, output.NewLine);
        return this;
    }

    public override void Write(char value) => Write([value]);

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(ReadOnlySpan<char> buffer)
    {
        _output.Write(buffer);
        if (!kernel.Thread.IsCurrent || kernel.Checks.IsObserving || kernel.Current is not { IsLogging: true } node || _lines >= linesMax)
            return;
        if (_printer != node)
            EndLine();
        _origin = kernel.Lines!.Sources.TakeActing() ?? _origin;
        foreach (char letter in buffer)
        {
            _printer = node;
            if (letter == '\n')
                EndLine();
            else if (letter != '\r' && _line.Length < CharactersMax)
                _line.Append(letter);
        }
    }

    /// <summary>Adds the line that was begun to the trace, because the next text may come from another node or at another time.</summary>
    public void EndLine()
    {
        if (_line.Length > 0 && _lines++ < linesMax)
            _printer!.Record(EventKind.Log, _line.ToString(), _origin);
        _line.Clear();
    }
}
