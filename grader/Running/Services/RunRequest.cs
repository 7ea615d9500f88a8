using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Describes a service that <c>labs run</c> should start as real processes.</summary>
/// <param name="Deployment">The lab's description of how to start its servers and clients.</param>
/// <param name="Servers">The number of servers that are members of the group from the start.</param>
internal sealed record RunRequest(BuiltSuite Suite, Deployment Deployment, LoadedSubmission Submission, int Servers, int Clients)
{
    /// <summary>The number of extra servers that can be added to the group later.</summary>
    public int Spares { get; init; }

    public int ServersAndSpares => Servers + Spares;

    /// <summary>How the servers answer gets, as one of <see cref="Deployment.ReadModes"/>; null for the lab's default.</summary>
    public string? Reads { get; init; }

    /// <summary>The read modes that the submission must support; if it lacks one, the run is refused.</summary>
    /// <remarks>A comparison of several modes lists them all here, so that a missing mode is noticed before the first load test.</remarks>
    public IReadOnlyList<string> Required { get; init; } = [];
}
