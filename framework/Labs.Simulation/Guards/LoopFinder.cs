using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>Works out which of a submission's loops is the endless one, so that the failure can point to its source line.</summary>
/// <remarks>
/// <para>The stack at the moment when a limit stops the code is not enough, because the code may just then be in a harmless inner loop. So
/// shortly before the limit, <see cref="StepBudget"/> starts to report each loop iteration to this class.</para>
/// <para>The endless loop is the outermost loop that is reported. Take three nested loops, of which the middle one is endless. The inner
/// loop keeps repeating, so it is reported too. The outer loop never gets to its next iteration, so it is not reported.</para>
/// </remarks>
internal sealed class LoopFinder
{
    // Each new loop needs a stack trace, which is slow to capture, so further loops are ignored.
    private const int LoopsMax = 100;

    // When an endless loop awaits in each iteration, other code runs in between, and its healthy loops may be reported a few times too. So
    // DescribeAcrossEvents blames only a loop with this many iterations.
    private const int IterationsToBlameMin = 20;

    private readonly List<Loop> _loops = [];

    // An outer loop is less deep in the stack or, within one method, begins on an earlier line.
    private IEnumerable<Loop> OutermostFirst => _loops.OrderBy(loop => loop.Callers).ThenBy(loop => loop.Line);

    public void Clear() => _loops.Clear();

    /// <summary>Counts an iteration of the running loop, which begins at the given line.</summary>
    public void CountIteration(string file, int line)
    {
        foreach (var loop in _loops)
        {
            if (loop.Line != line || loop.File != file)
                continue;
            loop.Rounds++;
            return;
        }

        // OnStack omits the frames of Labs and .NET, and lists the rest innermost first. So the first is the method with the loop.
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

    /// <summary>Formats the location of an endless loop that awaits in each iteration; empty if none is known.</summary>
    /// <remarks>Such a loop spans many events, and is not on the stack when the limit is exceeded.</remarks>
    public string DescribeAcrossEvents() =>
        OutermostFirst.FirstOrDefault(loop => loop.Rounds >= IterationsToBlameMin)?.ToString() ?? "";

    // Frame is the method that contains the loop, and Callers is the number of the submission's frames that led to that method.
    // Rounds counts the iterations that have been reported.
    private sealed record Loop(string File, int Line, StackFrame Frame, int Callers)
    {
        public int Rounds { get; set; } = 1;

        public bool IsIn(StackFrame[] frames) => frames.Any(frame => frame.GetMethod() == Frame.GetMethod());

        public override string ToString() => $"   at {StudentFrames.Describe(Frame)} in {File}:line {Line}";
    }
}
