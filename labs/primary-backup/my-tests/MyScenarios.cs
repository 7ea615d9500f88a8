using Labs.PrimaryBackupLab.Tests;

namespace Labs.PrimaryBackupLab.MyTests;

// Your own tests, which give no points. Run them with: ./lab grade primary-backup --mine
// labs/REFERENCE.md#your-own-tests explains them, and ../tests has many more examples.
public sealed class MyScenarios
{
    [Scenario(Part = "A")]
    public async Task The_backup_replaces_a_primary_that_crashes(ViewCluster cluster)
    {
        var (primary, backup) = (cluster.Servers[0], cluster.Servers[1]);
        var before = await cluster.StartAsync(primary, backup);
        primary.Node.Crash();
        var after = await cluster.BecomesAsync(primary: backup, backup: null);
        Expect.Safety(after.Number == before.Number + 1, $"the view after {before} is {after}");
    }
}
