using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A <see cref="CompilerProcess"/> from the inside: it reads orders from a pipe and answers each with a report.</summary>
/// <remarks>It never loads a submission's code.</remarks>
internal static class CompilerMain
{
    /// <summary>Compiles submissions until the grader closes the pipe.</summary>
    /// <returns>Never returns: the process ends with the pipe.</returns>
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

/// <summary>The answer to a <see cref="CompileJob"/>, in which exactly one value is set.</summary>
/// <param name="Refused">The student's mistake: the submission does not compile.</param>
/// <param name="Exhausted">The limit that the process has reached, which counts as the student's mistake, too.</param>
/// <param name="Broken">The error in the grader or the lab.</param>
internal sealed record CompileReport(
    CheckedSubmission? Submission = null, string? Refused = null, string? Exhausted = null, string? Broken = null);

/// <summary>JSON types of the messages between the grader and the compiler process.</summary>
[JsonSerializable(typeof(CompileJob))]
[JsonSerializable(typeof(CompileReport))]
internal sealed partial class CompilerJson : JsonSerializerContext;
