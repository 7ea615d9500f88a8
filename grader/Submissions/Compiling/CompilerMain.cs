using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The main loop of the child process that <see cref="CompilerProcess"/> starts: reads jobs from a pipe, and replies to each with
/// a report.</summary>
/// <remarks>The process is sandboxed, serves many submissions, and never loads their code. An <see cref="InputException"/> counts against
/// the student, and any other exception that is caught here against the grader or the lab.</remarks>
internal static class CompilerMain
{
    /// <summary>Compiles submissions until the grader closes the pipe.</summary>
    /// <returns>Never returns, because the inbox kills the process when the pipe closes.</returns>
    public static int Run(ChildSide side)
    {
        var inbox = new OrderInbox<CompileJob>(side.Incoming);
        while (true)
            side.Outgoing.Write(Answer(inbox.Take(), side.Sandbox));
    }

    private static CompileReport Answer(CompileJob job, SandboxFeatures sandbox)
    {
        try
        {
            return new CompileReport(CompilePipeline.Run(job) with { Sandbox = sandbox });
        }
        catch (InputException error)
        {
            return new CompileReport(Refused: error.Message);
        }
        catch (Exception error) when (error is LabException or GraderException)
        {
            return new CompileReport(Broken: error.Message);
        }
        catch (Exception error)
        {
            return new CompileReport(Broken: error.ToString());
        }
    }
}

/// <summary>The outcome of a <see cref="CompileJob"/>: either the compiled submission, or exactly one of three error messages.</summary>
/// <param name="Refused">The sources don't compile, which is the student's fault.</param>
/// <param name="Exhausted">The sources crashed the compiler, or made it exceed a limit. This is the student's fault too, but it may depend
/// on the machine, so it is not cached.</param>
/// <param name="Broken">The grader or the lab is at fault.</param>
internal sealed record CompileReport(
    CheckedSubmission? Submission = null, string? Refused = null, string? Exhausted = null, string? Broken = null);

/// <summary>JSON types of the messages between the grader and the compiler process.</summary>
[JsonSerializable(typeof(CompileJob))]
[JsonSerializable(typeof(CompileReport))]
internal sealed partial class CompilerJson : JsonSerializerContext;
