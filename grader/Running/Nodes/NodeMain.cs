using System.Text.Json.Serialization;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The entry point of the child processes in which <c>labs run</c> runs a submission outside the simulator.</summary>
/// <remarks>
/// <para>The parent process first sends a <see cref="NodeConfig"/> through a pipe. This class loads the submission and the lab's
/// <i>deployment</i>, the class in its tests that knows how to start the student's code. From then on, the parent sends
/// <see cref="NodeOrder"/>s and gets <see cref="NodeReport"/>s.</para>
/// <para>The configuration selects the process's role: one node of a batch job (<see cref="JobMain"/>) if it has inputs, otherwise one
/// server (<see cref="ServerMain"/>) if it has an address, and otherwise all clients (<see cref="ClientMain"/>). None of these
/// returns.</para>
/// </remarks>
internal static class NodeMain
{
    /// <summary>The hidden subcommand with which the grader starts its own program as such a process.</summary>
    public const string Verb = "node";

    /// <summary>Runs the process's nodes until it is killed, or until the parent closes the pipe.</summary>
    /// <param name="side">This process's ends of the two pipes to the parent.</param>
    /// <returns>The exit status. The method returns only if the process never got its configuration.</returns>
    public static int Run(ChildSide side)
    {
        if (side.Incoming.Read<NodeConfig>() is not { } config) return ChildExit.Done;
        // Don't outlive the parent. The inbox kills this process when the pipe closes, but can't while the process is paused. For that
        // case, KillOnParentExit has Linux do it.
        ParentDeath.KillOnParentExit();
        var inbox = new OrderInbox<NodeOrder>(side.Incoming);
        var outbox = new ReportOutbox(side.Outgoing);
        // Forward whatever the student's code prints to the parent.
        Console.SetOut(new PrintedLines(outbox.Send));
        try
        {
            Run(config, inbox, outbox);
        }
        catch (Exception error) when (error is HostException or SubjectException)
        {
            // The host can't start (as when its port is in use), or the submission doesn't fit the lab. These messages are written for the
            // user, and need no stack trace. FailAndExit sends the report, and kills this process.
            outbox.FailAndExit(new NodeFailure(config.Address ?? "", error.Message, Details: ""));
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
        // Weaving would insert the simulator's checks for endless loops into the student's code. Here the host catches such loops instead.
        var subject = Subject.Load(config.Images, weave: false);
        if (config.Inputs is not null)
        {
            new JobMain(config, BuiltSuite.LoadJobDeployment(config.Suite)!, subject, outbox).Run(StartHost(config), inbox);
            return;
        }

        var deployment = BuiltSuite.LoadDeployment(config.Suite) ?? throw new InvalidOperationException("the suite has no deployment");
        // The commands and read modes for which the submission lacks an optional part of the lab, each with a message for the user.
        var missingFeatures = deployment.FindMissing(subject);
        if (missingFeatures.TryGetValue(CommandCall.Add, out string? reason))
        {
            // The submission can't add members, so it counts every server that it sees as a member. Hide the spares, which are the extra
            // servers that could otherwise join later.
            config = config.WithoutSpares();
            // Refuse to run if this process is itself a spare. The parent starts a spare whose disk is left from an earlier run.
            if (config.Address is not null && !config.Ports.ContainsKey(config.Address))
                throw new SubjectException($"its disk is from a run that added it to the group, but {reason}");
        }

        // Only the clients' process has no address. It alone tells the parent which optional features the submission lacks.
        if (config.Address is null) outbox.Send(new NodeReport(Missing: missingFeatures));
        var host = StartHost(config);
        // A server can restart during a network partition. Apply the partition before the student's code can send anything.
        foreach (string address in config.CutOff) host.Cut(address);
        if (config.Address is { } server) ServerMain.Run(config, server, deployment, subject, host, inbox, outbox);
        else new ClientMain(config, deployment, subject, host, outbox).Run(inbox);
    }

    // The host runs all nodes of this process on one thread. Code that runs for longer than TurnTimeMax without an await counts as an
    // endless loop. All clients share one port, so the port of client 0 is that of the clients' process.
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
