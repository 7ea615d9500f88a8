using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>A service to run, with its options.</summary>
internal sealed record RunRequest(BuiltSuite Suite, Deployment Deployment, LoadedSubmission Submission, int Servers, int Clients)
{
    /// <summary>The number of servers that can become members later.</summary>
    public int Spares { get; init; }

    public int ServersAndSpares => Servers + Spares;

    /// <summary>The way in which servers answer gets; null for the lab's usual one.</summary>
    public string? Reads { get; init; }

    /// <summary>The read modes without which the run should not begin.</summary>
    public IReadOnlyList<string> Required { get; init; } = [];
}
