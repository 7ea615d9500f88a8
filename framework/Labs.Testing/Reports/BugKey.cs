using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The definition of "the same bug". Failures with equal keys share one report, one picture and one annotation.</summary>
/// <remarks>Many bugs break one rule, and many lines throw one exception. So the words and the line must be equal, too.</remarks>
/// <param name="Rule">The kind of failure, and the broken rule.</param>
/// <param name="Words">The reason without its names and numbers.</param>
/// <param name="Code">The line that threw or looped, and its caller, because different bugs often fail in the same accessor.</param>
internal sealed record BugKey(FailureMark Rule, FailureMark Words, string Code)
{
    public static BugKey Of(string kind, Violation violation, IEnumerable<CodePlace> frames)
    {
        // A wrong state is the same bug, whatever check it has broken later.
        var words = new Violation((violation.Cause ?? violation).Text);
        var lines = frames.Take(2).Select(frame => $"{Path.GetFileName(frame.File)}:{frame.Line}");
        return new BugKey(FailureMark.Of(kind, violation), FailureMark.Of(kind, words), string.Join(' ', lines));
    }
}
