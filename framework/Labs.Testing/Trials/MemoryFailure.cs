using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The failure of a trial that has run out of memory, in the grader or in <c>dotnet test</c>.</summary>
internal static class MemoryFailure
{
    private const int Megabyte = 1024 * 1024;

    /// <summary>Returns the failure. Its reason names the usual causes, because such a trial leaves no events.</summary>
    public static Failure Of(long limitBytes, string details = "")
    {
        string reason = $"the trial used more than {limitBytes / Megabyte} MB of memory; "
            + "look for messages that multiply, or for a list or string that grows without end";
        return new Failure(FailureKind.Memory, reason, TimeSpan.Zero, details);
    }
}
