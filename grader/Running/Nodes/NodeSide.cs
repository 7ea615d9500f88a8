using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process that runs nodes: one server, all clients, or one node of a job.</summary>
internal static class NodeSide
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "node";

    /// <summary>Runs nodes until the command closes the pipe.</summary>
    /// <returns>The exit status if the process never got a job.</returns>
    public static int Run(ChildSide side)
    {
        if (side.Incoming.Read<NodeJob>() is not { } job) return ChildExit.Done;
        ParentDeath.EndsThisProcess();

        // The inbox ends this process if the command dies.
        var inbox = new OrderInbox<NodeOrder>(side.Incoming);
        var outbox = new ReportOutbox(side.Outgoing);
        Console.SetOut(new PrintedLines(outbox.Send));
        try
        {
            Run(job, inbox, outbox);
        }
        catch (Exception error) when (error is HostException or SubjectException)
        {
            outbox.End(new NodeFailure(job.Address ?? "", error.Message, ""));
        }
        catch (Exception error) when (!LoadError.Is(error))
        {
            outbox.End(new NodeFailure(job.Address ?? "", error.Message, error.ToString()));
        }

        return ChildExit.Done;
    }

    private static void Run(NodeJob job, OrderInbox<NodeOrder> inbox, ReportOutbox outbox)
    {
        var subject = Subject.Load(job.Images, weave: false);
        if (job.Inputs is not null)
        {
            new JobSide(job, BuiltSuite.LoadJobDeployment(job.Suite)!, subject, outbox).Run(StartHost(job), inbox);
            return;
        }

        var deployment = BuiltSuite.LoadDeployment(job.Suite) ?? throw new InvalidOperationException("the suite has no deployment");
        var missing = deployment.FindMissing(subject);
        if (missing.TryGetValue(CommandCall.Add, out string? reason))
        {
            // Such a submission counts all machines as members.
            job = job.WithoutSpares();
            if (job.Address is not null && !job.Ports.ContainsKey(job.Address))
                throw new SubjectException($"its disk is from a run that added it to the group, but {reason}");
        }

        if (job.Address is null) outbox.Send(new NodeReport(Missing: missing));
        var host = StartHost(job);
        foreach (string address in job.CutOff) host.Cut(address);
        if (job.Address is { } server) ServerSide.Run(job, server, deployment, subject, host, inbox, outbox);
        else new ClientSide(job, deployment, subject, host, outbox).Run(inbox);
    }

    private static NodeHost StartHost(NodeJob job) => NodeHost.Start(new HostOptions
    {
        Ports = job.Ports,
        Port = job.Ports[job.Address ?? ClientSide.Address(0)],
        Key = job.Key,
        TurnTimeMax = TimeLimits.Turn,
    });
}

/// <summary>JSON types of the messages between <c>labs run</c> and the processes of a run.</summary>
[JsonSerializable(typeof(NodeJob))]
[JsonSerializable(typeof(NodeOrder))]
[JsonSerializable(typeof(NodeReport))]
internal sealed partial class NodeJson : JsonSerializerContext;
