using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Runtime;

namespace Labs.Grader.Running;

/// <summary>Sends reports from a child process of <c>labs run</c> to its parent, from any thread and without blocking.</summary>
/// <remarks>A write to the pipe can block, which would stall the student's code. So reports are queued, and a background thread writes them
/// in order. That thread stops after a report of a failure.</remarks>
internal sealed class ReportOutbox
{
    private readonly BlockingCollection<NodeReport> _waiting = [];
    private readonly Thread _writer;

    public ReportOutbox(FrameStream outgoing)
    {
        _writer = new Thread(() => Write(outgoing)) { IsBackground = true, Name = "reports" };
        _writer.Start();
    }

    public void Send(NodeReport report) => _waiting.Add(report);

    /// <summary>Reports an error, waits until that and all earlier reports are written, and kills this process.</summary>
    public void FailAndExit(NodeFailure failure)
    {
        Send(new NodeReport(Failure: failure));
        _writer.Join();
        // Environment.Exit would wait for other threads.
        Process.GetCurrentProcess().Kill();
    }

    private void Write(FrameStream outgoing)
    {
        foreach (var report in _waiting.GetConsumingEnumerable())
        {
            outgoing.Write(report);
            if (report.Failure is not null) return;
        }
    }
}

/// <summary>Replaces the console of a child process, and sends what the student's code prints to the parent, one report per line.</summary>
/// <remarks>A long line is split into <i>pieces</i> of about <see cref="PieceLengthMax"/> characters.</remarks>
internal sealed class PrintedLines(Action<NodeReport> send) : TextWriter
{
    private const int PieceLengthMax = 1000;

    // The method Safe replaces an invisible character with its code, which takes at most this many characters.
    private const int EscapeLengthMax = 10;

    private readonly StringBuilder _line = new();

    /// <summary>Escapes a piece for the terminal, with a length limit that is high enough never to truncate it.</summary>
    public static string Safe(string piece) => PlainText.Line(piece, most: EscapeLengthMax * PieceLengthMax);

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        // A full piece is sent before the next character, with two exceptions:
        // - The character completes a surrogate pair.
        // - It is a '\r', which probably starts "\r\n". Splitting there would leave an empty piece. Only the first '\r' in a row is exempt,
        //   so that the piece can't grow forever.
        bool isFull = _line.Length >= PieceLengthMax
            && !char.IsSurrogatePair(_line[^1], value)
            && (value != '\r' || _line[^1] == '\r');
        if (value == '\n' || isFull) Send();
        if (value != '\n') _line.Append(value);
    }

    private void Send()
    {
        send(new NodeReport(Printed: _line.ToString().TrimEnd('\r')));
        _line.Clear();
    }
}
