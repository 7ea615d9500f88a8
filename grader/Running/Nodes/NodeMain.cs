using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The entry point of the child processes in which <c>labs run</c> runs a submission outside the simulator.</summary>
/// <remarks>The parent process first sends a <see cref="NodeConfig"/> through a pipe. This class loads the submission, and hands over to
/// <see cref="ServerMain"/> (one server), <see cref="ClientMain"/> (all clients) or <see cref="JobMain"/> (one node of a batch job). From
/// then on, the parent sends <see cref="NodeOrder"/>s and gets <see cref="NodeReport"/>s.</remarks>
internal static class NodeMain
{
    /// <summary>The hidden subcommand with which the grader starts its own program as such a process.</summary>
    public const string Verb = "node";

    /// <summary>Runs the process's nodes until it is killed, or until the parent closes the pipe.</summary>
    /// <returns>The exit status. The method returns only if the process never got its configuration.</returns>
    public static int Run(ChildSide side)
    {
        if (side.Incoming.Read<NodeConfig>() is not { } config) return ChildExit.Done;
        ParentDeath.KillOnParentExit();

        // The inbox also ends this process when the pipe closes, as it does if the parent dies.
        var inbox = new OrderInbox<NodeOrder>(side.Incoming);
        var outbox = new ReportOutbox(side.Outgoing);
        Console.SetOut(new PrintedLines(outbox.Send));
        try
        {
            Run(config, inbox, outbox);
        }
        catch (Exception error) when (error is HostException or SubjectException)
        {
            // These messages are written for the user, and need no stack trace.
            outbox.FailAndExit(new NodeFailure(config.Address ?? "", error.Message, ""));
        }
        catch (Exception error) when (!LoadError.Is(error))
        {
            // The filter lets a missing or damaged file of the grader or of .NET escape, so that the submission is not blamed for it.
            outbox.FailAndExit(new NodeFailure(config.Address ?? "", error.Message, error.ToString()));
        }

        return ChildExit.Done;
    }

    private static void Run(NodeConfig config, OrderInbox<NodeOrder> inbox, ReportOutbox outbox)
    {
        // Weaving would add the simulator's checks for endless loops. Here the host's watchdog catches those (TurnTimeMax).
        var subject = Subject.Load(config.Images, weave: false);
        if (config.Inputs is not null)
        {
            new JobMain(config, BuiltSuite.LoadJobDeployment(config.Suite)!, subject, outbox).Run(StartHost(config), inbox);
            return;
        }

        var deployment = BuiltSuite.LoadDeployment(config.Suite) ?? throw new InvalidOperationException("the suite has no deployment");
        var missingFeatures = deployment.FindMissing(subject);
        if (missingFeatures.TryGetValue(CommandCall.Add, out string? reason))
        {
            // The submission can't add members, so it counts every server that it sees as a member. Hide the spares, which are the extra
            // servers that could otherwise join later.
            config = config.WithoutSpares();
            if (config.Address is not null && !config.Ports.ContainsKey(config.Address))
                throw new SubjectException($"its disk is from a run that added it to the group, but {reason}");
        }

        // Only the clients' process has no address. It alone tells the parent which optional features the submission lacks.
        if (config.Address is null) outbox.Send(new NodeReport(Missing: missingFeatures));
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
