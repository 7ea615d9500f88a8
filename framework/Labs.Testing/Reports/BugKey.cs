using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Decides which failures probably come from the same bug, so that a student isn't shown one bug many times. Failures with equal
/// keys share one report, one picture and one annotation.</summary>
/// <remarks>Many different bugs can break one rule, so the wording of the reason must match too. But a thrown exception with a known line
/// is identified by that line alone, whoever called it.</remarks>
/// <param name="Rule">The kind of failure, and the section of the lab's pages (usually of <c>FAILURES.md</c>) that the reason links to. If
/// the reason has no link, its wording stands in for the section.</param>
/// <param name="Words">The kind of failure, and the reason without its names and numbers.</param>
/// <param name="Code">The file name and line that threw or looped; empty if there is none.</param>
internal sealed record BugKey(FailureSignature Rule, FailureSignature Words, string Code)
{
    /// <summary>Returns the key of a failure, given its kind as a word, its reason, and the submission's stack frames, innermost
    /// first.</summary>
    public static BugKey Of(string kind, Violation violation, IEnumerable<CodePlace> frames)
    {
        string line = frames.FirstOrDefault() is { } frame ? $"{Path.GetFileName(frame.File)}:{frame.Line}" : "";
        if (line.Length > 0 && kind == FailureReport.KindName(FailureKind.Exception))
        {
            // Ignore the reason, because it names the call from which the exception escaped, and so differs between callers.
            var anyReason = new FailureSignature(kind, "");
            return new BugKey(anyReason, anyReason, line);
        }

        // The Cause, if any, is an earlier wrong state inside a server. It identifies the bug, whichever check failed later. The copy has
        // no link, because FailureSignature.Of prefers a link to the wording.
        var words = new Violation((violation.Cause ?? violation).Text);
        return new BugKey(FailureSignature.Of(kind, violation), FailureSignature.Of(kind, words), line);
    }
}
