using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes a trial that has run out of memory, in the same words for the grader and for <c>dotnet test</c>.</summary>
internal static class MemoryFailure
{
    private const int Megabyte = 1024 * 1024;

    /// <summary>Creates the failure. Such a trial leaves no trace to diagnose, so the message suggests the usual causes.</summary>
    public static Failure Of(long limitBytes, string details = "")
    {
        string reason = $"the trial used more than {limitBytes / Megabyte} MB of memory; "
            + "look for messages that multiply, or for a list or string that grows without end";
        return new Failure(FailureKind.Memory, reason, TimeSpan.Zero, details);
    }
}
