using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests the roles that <c>run</c> shows for the servers of a real lab. The servers run in the simulator, so nothing depends on
/// real time.</summary>
[Category("Thorough")]
public sealed class ServerRoleTests
{
    [Test]
    public void A_restarted_server_does_not_get_the_role_of_its_earlier_life()
    {
        var subject = BuiltLab.All.Single(lab => lab.Name == "primary-backup").Subject;
        var deployment = BuiltSuite.LoadDeployment(new LabCatalog(BuiltLab.RootFolder).LoadSuite("primary-backup").Files)!;
        var world = new World(new WorldOptions { Seed = 1 });
        ServerStatus[] before = [], after = [];

        var run = world.Run(async () =>
        {
            world.AddGroup(deployment.Coordinator!, 1, (node, _) =>
            {
                deployment.StartCoordinator(subject, node);
                return deployment;
            });
            var servers = world.AddGroup("server", 3, (node, _) => deployment.StartServer(subject, node));
            await world.Tester.Delay(TimeSpan.FromSeconds(2));
            before = [.. servers.Select(StatusOf)];
            foreach (var server in servers) server.Crash();
            await world.Tester.Delay(TimeSpan.FromSeconds(2));
            foreach (var server in servers) server.Start();
            await world.Tester.Delay(TimeSpan.FromSeconds(2));
            after = [.. servers.Select(StatusOf)];
        });

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(before, Is.EquivalentTo(
            (ServerStatus[])[new("is the primary of view 2", IsLeader: true), new("is the backup of view 2"), new("is idle in view 2")]));
        Assert.That(after, Is.EquivalentTo((ServerStatus[])[
            new("has restarted empty; view 2 still has its earlier life as primary"),
            new("has restarted empty; view 2 still has its earlier life as backup"),
            new("is idle in view 2"),
        ]));
    }

    private static ServerStatus StatusOf(SimulatedNode server) => server.Inspect((Func<ServerStatus> status) => status())!;
}
