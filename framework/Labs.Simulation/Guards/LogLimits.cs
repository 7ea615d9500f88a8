namespace Labs.Simulation;

/// <summary>Limits how much the nodes of a run may log, so that a talkative submission can't make a run slow or huge.</summary>
/// <remarks>
/// <para>There is a limit on lines and a limit on characters. Beyond either limit, the submission's further lines are dropped from the
/// trace.</para>
/// <para>Only a traced run (the replay from which a report is made) formats and keeps log lines, but it must have the same result as an
/// untraced run. Excess lines count towards the limit that detects endless loops, and so can affect the result. Both kinds of run must
/// therefore count lines. Only a traced run knows the number of characters, so that limit must do no more than hide lines.</para>
/// </remarks>
internal sealed class LogLimits(Kernel kernel)
{
    private const long CharactersMax = 50_000_000;

    // StepBudget stops a submission that runs too many loop iterations and calls (steps) while virtual time stands still. Logging is slow,
    // so each line over the limit costs this many steps, and an endless loop that logs is stopped sooner.
    private const int StepsPerExcessLine = 100;

    private readonly int _linesMax = kernel.Options.LogLineLimit;
    private long _lines;
    private long _characters;

    /// <summary>Whether the trace still keeps the submission's log lines.</summary>
    public bool HasRoom => _lines <= _linesMax && _characters <= CharactersMax;

    /// <summary>Counts a log line, whether or not it is kept.</summary>
    public void CountLine(Incarnation writer)
    {
        _lines++;
        if (_lines == _linesMax + 1L)
            AddNoteToTrace($"the nodes have written {_linesMax:N0} log lines; later ones are not shown");
        if (_lines > _linesMax && writer.IsAlive)
            StepBudget.Charge(StepsPerExcessLine);
    }

    /// <summary>Counts the characters of a line that is kept.</summary>
    public void CountCharacters(string line)
    {
        _characters += line.Length;
        if (_characters > CharactersMax)
            AddNoteToTrace($"log lines have over {CharactersMax:N0} characters; later ones are not shown");
    }

    // The trace shows the note at the tester, the node that runs the scenario.
    private void AddNoteToTrace(string text) => kernel.Trace.Record(kernel.Now, "tester", EventKind.Note, text);
}
