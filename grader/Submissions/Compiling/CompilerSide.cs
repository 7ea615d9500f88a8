using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A <see cref="CompilerProcess"/> from the inside: it reads orders from a pipe and answers each with a report.</summary>
/// <remarks>It never loads a submission's code.</remarks>
internal static class CompilerSide
{
    /// <summary>Compiles submissions until the grader closes the pipe.</summary>
    /// <param name="orders">The handle of the pipe for orders.</param>
    /// <param name="reports">The handle of the pipe for reports.</param>
    /// <returns>Never returns: the process ends with the pipe.</returns>
    public static int Run(string orders, string reports)
    {
        var sandbox = ProcessSandbox.Enter();
        using var side = new ChildSide(orders, reports, CompilerJson.Default);
        var inbox = new OrderInbox<CompilerRequest>(side.Incoming);
        while (true)
            side.Outgoing.Write(Answer(inbox.Take(), sandbox));
    }

    private static CompileReport Answer(CompilerRequest request, SandboxFeatures sandbox)
    {
        try
        {
            return request.Job is { } job
                ? new CompileReport(SubmissionCheck.Run(job) with { Sandbox = sandbox })
                : new CompileReport(Read: request.Read!.Read());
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

/// <summary>A message to a <see cref="CompilerProcess"/>, in which exactly one value is set.</summary>
/// <param name="Job">The sources to compile and check.</param>
/// <param name="Read">The submission to read.</param>
internal sealed record CompilerRequest(CompileJob? Job = null, ReadOrder? Read = null);

/// <summary>The answer to a <see cref="CompilerRequest"/>, in which exactly one value is set.</summary>
/// <param name="Submission">The compiled submission.</param>
/// <param name="Refused">The student's mistake: the submission is missing, invalid, or does not compile.</param>
/// <param name="Exhausted">The limit that the process has reached, which counts as the student's mistake, too.</param>
/// <param name="Broken">The error in the grader or the lab.</param>
/// <param name="Read">The sources, if only these were requested.</param>
internal sealed record CompileReport(
    CheckedSubmission? Submission = null,
    string? Refused = null,
    string? Exhausted = null,
    string? Broken = null,
    ReadSubmission? Read = null);

/// <summary>JSON types of the messages between the grader and the compiler process.</summary>
[JsonSerializable(typeof(CompilerRequest))]
[JsonSerializable(typeof(CompileReport))]
internal sealed partial class CompilerJson : JsonSerializerContext;
