namespace Labs.MapReduceLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="JobSearch"/> has the steps of their plans.</summary>
public sealed class SearchScenarios
{
    /// <summary>Small jobs of any shape are right: with one file or many, empty or equal files, and more workers than tasks.</summary>
    [Scenario(Part = "A", ServersFrom = [2, 1, 3, 5], LimitSeconds = 2000, AddedIn = "1.2.0")]
    public Task Search_in_jobs(JobCluster cluster) => new JobSearch(cluster, Harm.None).RunAsync();

    /// <summary>A job is right if workers crash after any read, write, rename or message, and some never restart.</summary>
    [Scenario(Part = "B", ServersFrom = [2, 2, 2, 1, 3, 3, 4], LimitSeconds = 2000, AddedIn = "1.2.0")]
    public Task Search_in_crashes(JobCluster cluster) => new JobSearch(cluster, Harm.Crash).RunAsync();

    /// <summary>The same holds if workers are paused or cut off, and if single messages are lost, late or duplicated.</summary>
    [Scenario(Part = "C", ServersFrom = [2, 2, 2, 2, 1, 3, 3, 3, 4], LimitSeconds = 2000, AddedIn = "1.2.0")]
    public Task Search_in_late_workers(JobCluster cluster) =>
        new JobSearch(cluster, Harm.Crash | Harm.Pause | Harm.Cut | Harm.Messages).RunAsync();
}
