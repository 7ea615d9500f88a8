using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Runtime;

namespace Labs.Grader.Running;

/// <summary>Sends reports to the command from any thread, without blocking.</summary>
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

    /// <summary>Reports an error, then ends the process.</summary>
    public void End(NodeFailure failure)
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

/// <summary>A writer that sends the output of the student's code to the command, line by line.</summary>
internal sealed class PrintedLines(Action<NodeReport> send) : TextWriter
{
    private const int LineMax = 1000;

    // An invisible character is printed as its number.
    private const int EscapeMax = 10;

    private readonly StringBuilder _line = new();

    /// <summary>Makes a piece safe to print, and keeps all of it.</summary>
    public static string Safe(string piece) => PlainText.Line(piece, most: EscapeMax * LineMax);

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        // A piece ends neither inside a character nor inside a line's end.
        bool isFull = _line.Length >= LineMax && !char.IsSurrogatePair(_line[^1], value) && (value != '\r' || _line[^1] == '\r');
        if (value == '\n' || isFull) Send();
        if (value != '\n') _line.Append(value);
    }

    private void Send()
    {
        send(new NodeReport(Printed: _line.ToString().TrimEnd('\r')));
        _line.Clear();
    }
}
