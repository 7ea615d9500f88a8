namespace Labs.Simulation;

/// <summary>Limits how much the nodes of a run may log, so that a talkative submission can't make a run slow or huge.</summary>
/// <remarks>Only a traced run formats and keeps log lines. But a traced and an untraced
/// run must have the same result. The limit on lines can affect the result, because excess lines count towards the limit of
/// endless loops. So lines are counted in both. Characters are known only in a traced run, so their limit must only hide lines.</remarks>
internal sealed class LogLimits(Kernel kernel)
{
    private const long CharactersMax = 50_000_000;

    // Logging is slow, so each excess line counts like this many rounds of a loop. An endless loop that logs is then stopped sooner.
    private const int StepsOfExcessLine = 100;

    private readonly int _linesMax = kernel.Options.LogLineLimit;
    private long _lines;
    private long _characters;

    /// <summary>Whether further lines of the submission are still kept.</summary>
    public bool HasRoom => _lines <= _linesMax && _characters <= CharactersMax;

    /// <summary>Counts a log line, whether or not it is kept.</summary>
    public void CountLine(Incarnation writer)
    {
        _lines++;
        if (_lines == _linesMax + 1L)
            TellReader($"the nodes have written {_linesMax:N0} log lines; later ones are not shown");
        if (_lines > _linesMax && writer.IsAlive)
            StepBudget.Charge(StepsOfExcessLine);
    }

    /// <summary>Counts the characters of a line that is kept.</summary>
    public void CountCharacters(string line)
    {
        _characters += line.Length;
        if (_characters > CharactersMax)
            TellReader($"log lines have over {CharactersMax:N0} characters; later ones are not shown");
    }

    private void TellReader(string text) => kernel.Trace.Record(kernel.Now, "tester", EventKind.Note, text);
}
