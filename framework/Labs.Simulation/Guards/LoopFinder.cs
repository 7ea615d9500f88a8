using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>Finds the loop that doesn't end, among those that repeat shortly before a limit is reached.</summary>
/// <remarks>It is the outermost one: the loops inside it end in each round, and those around it no longer repeat.</remarks>
internal sealed class LoopFinder
{
    // Reading the stack for a new loop is slow.
    private const int LoopsMax = 100;

    // Between two events, the healthy loops of other activities may also repeat a few times.
    private const int RoundsAcrossEventsMin = 20;

    private readonly List<Loop> _loops = [];

    private IEnumerable<Loop> OutermostFirst => _loops.OrderBy(loop => loop.Callers).ThenBy(loop => loop.Line);

    public void Clear() => _loops.Clear();

    /// <summary>Counts a round of the loop that is on top of the stack.</summary>
    public void AddRound(string file, int line)
    {
        foreach (var loop in _loops)
        {
            if (loop.Line != line || loop.File != file)
                continue;
            loop.Rounds++;
            return;
        }

        if (_loops.Count < LoopsMax && StudentFrames.OnStack(needsLines: false) is [var own, .. var callers])
            _loops.Add(new Loop(file, line, own, callers.Length));
    }

    /// <summary>Returns a stack trace that begins at the endless loop; all frames if no loop is known.</summary>
    /// <param name="frames">The submission's frames at the limit, innermost first.</param>
    public string DescribeOn(StackFrame[] frames)
    {
        if (OutermostFirst.FirstOrDefault(loop => loop.IsIn(frames)) is not { } endless)
            return StudentFrames.Describe(frames);
        return $"{endless}\n{StudentFrames.Describe(frames.TakeLast(endless.Callers))}".TrimEnd();
    }

    /// <summary>Returns the frame of an endless loop whose rounds are separate events; empty if none is known.</summary>
    public string DescribeAcrossEvents() => OutermostFirst.FirstOrDefault(loop => loop.Rounds >= RoundsAcrossEventsMin)?.ToString() ?? "";

    private sealed record Loop(string File, int Line, StackFrame Frame, int Callers)
    {
        public int Rounds { get; set; } = 1;

        public bool IsIn(StackFrame[] frames) => frames.Any(frame => frame.GetMethod() == Frame.GetMethod());

        public override string ToString() => $"   at {StudentFrames.Describe(Frame)} in {File}:line {Line}";
    }
}
