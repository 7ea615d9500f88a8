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
