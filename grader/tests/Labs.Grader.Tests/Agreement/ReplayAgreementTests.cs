using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a replay equals its trial.</summary>
/// <remarks>A single lab is enough, because replays work the same way in all labs. This one builds on another, so it includes two
/// solutions.</remarks>
[Category("Thorough")]
public sealed class ReplayAgreementTests
{
    private const ulong Seed = 0x0123456789abcdef;

    [Test]
    public void A_replay_has_the_same_trace_hash_as_its_trial()
    {
        var lab = BuiltLab.All.First(lab => lab.Lab.BuildsOn.Count > 0);
        var scenario = lab.Suite.Scenarios[0];
        var here = TrialRunner.Run(scenario, lab.Subject, Seed);

        var there = CommandHost.Run([], BuiltLab.RootFolder,
            ["replay", lab.Name, "--scenario", scenario.Name, "--seed", Seeds.Format(Seed), "--submission", "solutions-private"]);

        Assert.That(there.Status, Is.Zero, there.Error);
        Assert.That(there.Output, Does.Contain(Seeds.Format(here.Run.TraceHash)));
    }
}
