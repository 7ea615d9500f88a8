using System.Text;

namespace Labs.Simulation;

/// <summary>Copies a submission's console output into the trace, so that a student's debug prints appear among the events of the
/// run.</summary>
/// <remarks>This writer is a tee: all text goes on to the underlying writer, and each non-empty line also becomes a log event of the node
/// that printed it. All nodes share the writer, so an unfinished line is flushed when another node prints.</remarks>
/// <param name="linesMax">The maximum number of lines to record, so that they don't crowd all other events out of the trace.</param>
internal sealed class ConsoleTee(Kernel kernel, int linesMax) : TextWriter
{
    // One more than Trace keeps of an event's text, so that Trace still notices a longer line and ends it with "...".
    private const int CharactersMax = 2001;

    private readonly StringBuilder _line = new();
    private TextWriter _output = Null;
    private Incarnation? _printingNode;
    private Origin? _origin;
    private int _lines;

    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>Puts this writer in front of <paramref name="output"/>, to which it then forwards all text, and returns this
    /// writer.</summary>
    public ConsoleTee ForwardTo(TextWriter output)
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
        // Don't record text from another thread, or from code that runs only because the tests are inspecting a node's state.
        if (!kernel.Thread.IsCallingThread || kernel.Checks.IsObserving || kernel.Current is not { IsLogging: true } node
            || _lines >= linesMax)
            return;
        if (_printingNode != node)
            EndLine();
        // The student's source line that is printing. One print can make several writes, and only the first gets the line, so keep it.
        _origin = kernel.LineRecorders!.Sources.TakeEffectOrigin() ?? _origin;
        foreach (char character in buffer)
        {
            _printingNode = node;
            if (character == '\n')
                EndLine();
            else if (character != '\r' && _line.Length < CharactersMax)
                _line.Append(character);
        }
    }

    /// <summary>Flushes the buffered line to the trace, even if it is unfinished.</summary>
    /// <remarks>Call it when a node's code stops running, because the next text may come from another node or at a later time.</remarks>
    public void EndLine()
    {
        if (_line.Length > 0 && _lines++ < linesMax)
            _printingNode!.Record(EventKind.Log, _line.ToString(), _origin);
        _line.Clear();
    }
}
