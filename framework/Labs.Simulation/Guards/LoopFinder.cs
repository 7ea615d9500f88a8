using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>Works out which of a submission's loops is the endless one, so that the failure can point to its source line.</summary>
/// <remarks>
/// <para>The stack at the moment when a limit stops the code is not enough, because the code may just then be in a harmless inner loop. So
/// shortly before the limit, <see cref="StepBudget"/> starts to report each loop iteration (a <i>round</i>) to this class.</para>
/// <para>The endless loop is the outermost loop that is reported. The loops inside it repeat too, but end in each of its rounds. The loops
/// around it never get to their next round, and so are not reported.</para>
/// </remarks>
internal sealed class LoopFinder
{
    // Each new loop needs a stack trace, which is slow to capture, so further loops are ignored.
    private const int LoopsMax = 100;

    // When an endless loop awaits in each round, other code runs in between, and its healthy loops may be reported a few times too. A loop
    // needs this many rounds to be blamed.
    private const int RoundsAcrossEventsMin = 20;

    private readonly List<Loop> _loops = [];

    // An outer loop is less deep in the stack or, within one method, begins on an earlier line.
    private IEnumerable<Loop> OutermostFirst => _loops.OrderBy(loop => loop.Callers).ThenBy(loop => loop.Line);

    public void Clear() => _loops.Clear();

    /// <summary>Counts a round of the loop that is on top of the stack.</summary>
    public void CountIteration(string file, int line)
    {
        foreach (var loop in _loops)
        {
            if (loop.Line != line || loop.File != file)
                continue;
            loop.Rounds++;
            return;
        }

        if (_loops.Count < LoopsMax && StudentFrames.OnStack(needsLines: false) is [var loopFrame, .. var callers])
            _loops.Add(new Loop(file, line, loopFrame, callers.Length));
    }

    /// <summary>Formats a stack trace that begins at the endless loop, or the whole stack if no reported loop is on it.</summary>
    /// <param name="frames">The submission's frames at the moment when the limit was exceeded, innermost first.</param>
    public string DescribeStack(StackFrame[] frames)
    {
        if (OutermostFirst.FirstOrDefault(loop => loop.IsIn(frames)) is not { } endless)
            return StudentFrames.Describe(frames);
        return $"{endless}\n{StudentFrames.Describe(frames.TakeLast(endless.Callers))}".TrimEnd();
    }

    /// <summary>Formats the location of an endless loop that awaits in each round, and so spans many events and is not on the stack now.
    /// Returns an empty string if no such loop is known.</summary>
    public string DescribeAcrossEvents() => OutermostFirst.FirstOrDefault(loop => loop.Rounds >= RoundsAcrossEventsMin)?.ToString() ?? "";

    // Frame is the method that contains the loop, and Callers is the number of the submission's frames that led to that method.
    private sealed record Loop(string File, int Line, StackFrame Frame, int Callers)
    {
        public int Rounds { get; set; } = 1;

        public bool IsIn(StackFrame[] frames) => frames.Any(frame => frame.GetMethod() == Frame.GetMethod());

        public override string ToString() => $"   at {StudentFrames.Describe(Frame)} in {File}:line {Line}";
    }
}
