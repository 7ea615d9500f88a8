namespace Labs.MapReduceLab.Tests;

/// <summary>Randomized tests, which look for bugs that no scripted scenario was written for.</summary>
/// <remarks>Each trial generates a job and injects random faults of the given kinds; see <see cref="JobSearch"/>. It takes its number of
/// workers from <c>ServersFrom</c>, where a repeated number is more likely. <c>LimitSeconds</c> is in virtual time.</remarks>
public sealed class SearchScenarios
{
    /// <summary>Without faults, jobs of any shape have the right output: one file or many, empty or identical files, more workers than
    /// tasks.</summary>
    [Scenario(Part = "A", ServersFrom = [2, 1, 3, 5], LimitSeconds = 2000, AddedIn = "1.2.0")]
    public Task Search_in_jobs(JobCluster cluster) => new JobSearch(cluster, Harm.None).RunAsync();

    /// <summary>The output is right even if workers crash after any read, write, rename or message, and some never restart.</summary>
    [Scenario(Part = "B", ServersFrom = [2, 2, 2, 1, 3, 3, 4], LimitSeconds = 2000, AddedIn = "1.2.0")]
    public Task Search_in_crashes(JobCluster cluster) => new JobSearch(cluster, Harm.Crash).RunAsync();

    /// <summary>The output is right even if workers are also paused or cut off, and single messages are lost, late or duplicated.</summary>
    [Scenario(Part = "C", ServersFrom = [2, 2, 2, 2, 1, 3, 3, 3, 4], LimitSeconds = 2000, AddedIn = "1.2.0")]
    public Task Search_in_late_workers(JobCluster cluster) =>
        new JobSearch(cluster, Harm.Crash | Harm.Pause | Harm.Cut | Harm.Messages).RunAsync();
}
