using System.Text;

namespace Labs.Simulation;

/// <summary>Copies a submission's console output into the trace, so that a student's debug prints appear among the events of the
/// run.</summary>
/// <remarks>
/// <para>This writer is a tee: all text goes on to the underlying writer, and each non-empty line also becomes a log event of the node
/// that printed it. All nodes share the writer, so an unfinished line is recorded when another node prints.</para>
/// <para>It exists only in a <i>traced</i> run, which repeats a failed seed to record its events. So it must never affect the run.</para>
/// </remarks>
/// <param name="linesMax">The maximum number of lines to record, so that they don't crowd all other events out of the trace.</param>
internal sealed class ConsoleTee(Kernel kernel, int linesMax) : TextWriter
{
    // One more than Trace.TextLengthMax, so that Trace still notices a longer line and ends it with "...".
    private const int CharactersMax = 2001;

    private readonly StringBuilder _line = new();
    private TextWriter _output = Null; // TextWriter.Null, which discards all text.
    private Incarnation? _printingNode;

    // The place in the student's source code that printed most recently.
    private Origin? _origin;
    private int _printedLineCount;

    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>Puts this writer in front of <paramref name="output"/>, to which it then forwards all text, and returns this
    /// writer.</summary>
    public ConsoleTee ForwardTo(TextWriter output)
    {
        // This runs at each use of the console. Copy NewLine only for a new output, so that a later change of it isn't undone.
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
        // Don't record text from a thread outside the simulation, or from code that runs only because a node's state is being read for a
        // report (IsObserving). IsLogging is false for a crashed node, after the end of the run, and once the log is full.
        if (!kernel.Thread.IsCallingThread || kernel.Checks.IsObserving || kernel.Current is not { IsLogging: true } node
            || _printedLineCount >= linesMax)
            return;
        if (_printingNode != node)
            EndLine();
        // One print statement can make several writes, but TakeEffectOrigin returns its place only once, and then null. So keep the place.
        // LineRecorders is never null in a traced run.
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

    /// <summary>Records the buffered line in the trace, even if it is unfinished.</summary>
    /// <remarks>Call it when a node's code stops running, because the next text may come from another node or at a later time.</remarks>
    public void EndLine()
    {
        if (_line.Length > 0 && _printedLineCount++ < linesMax)
            _printingNode!.Record(EventKind.Log, _line.ToString(), _origin);
        _line.Clear();
    }
}
