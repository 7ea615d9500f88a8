using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The process that runs nodes: one server, all clients, or one node of a job.</summary>
internal static class NodeMain
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "node";

    /// <summary>Runs nodes until the command closes the pipe.</summary>
    /// <returns>The exit status if the process never got its configuration.</returns>
    public static int Run(ChildSide side)
    {
        if (side.Incoming.Read<NodeConfig>() is not { } config) return ChildExit.Done;
        ParentDeath.EndsThisProcess();

        // The inbox ends this process if the command dies.
        var inbox = new OrderInbox<NodeOrder>(side.Incoming);
        var outbox = new ReportOutbox(side.Outgoing);
        Console.SetOut(new PrintedLines(outbox.Send));
        try
        {
            Run(config, inbox, outbox);
        }
        catch (Exception error) when (error is HostException or SubjectException)
        {
            outbox.End(new NodeFailure(config.Address ?? "", error.Message, ""));
        }
        catch (Exception error) when (!LoadError.Is(error))
        {
            outbox.End(new NodeFailure(config.Address ?? "", error.Message, error.ToString()));
        }

        return ChildExit.Done;
    }

    private static void Run(NodeConfig config, OrderInbox<NodeOrder> inbox, ReportOutbox outbox)
    {
        var subject = Subject.Load(config.Images, weave: false);
        if (config.Inputs is not null)
        {
            new JobMain(config, BuiltSuite.LoadJobDeployment(config.Suite)!, subject, outbox).Run(StartHost(config), inbox);
            return;
        }

        var deployment = BuiltSuite.LoadDeployment(config.Suite) ?? throw new InvalidOperationException("the suite has no deployment");
        var missing = deployment.FindMissing(subject);
        if (missing.TryGetValue(CommandCall.Add, out string? reason))
        {
            // Such a submission counts all machines as members.
            config = config.WithoutSpares();
            if (config.Address is not null && !config.Ports.ContainsKey(config.Address))
                throw new SubjectException($"its disk is from a run that added it to the group, but {reason}");
        }

        if (config.Address is null) outbox.Send(new NodeReport(Missing: missing));
        var host = StartHost(config);
        foreach (string address in config.CutOff) host.Cut(address);
        if (config.Address is { } server) ServerMain.Run(config, server, deployment, subject, host, inbox, outbox);
        else new ClientMain(config, deployment, subject, host, outbox).Run(inbox);
    }

    private static NodeHost StartHost(NodeConfig config) => NodeHost.Start(new HostOptions
    {
        Ports = config.Ports,
        Port = config.Ports[config.Address ?? ClientMain.Address(0)],
        Key = config.Key,
        TurnTimeMax = TimeLimits.Turn,
    });
}

/// <summary>JSON types of the messages between <c>labs run</c> and the processes of a run.</summary>
[JsonSerializable(typeof(NodeConfig))]
[JsonSerializable(typeof(NodeOrder))]
[JsonSerializable(typeof(NodeReport))]
internal sealed partial class NodeJson : JsonSerializerContext;
