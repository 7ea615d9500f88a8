namespace Labs.MapReduceLab.Tests;

/// <summary>Part A: a job without failures.</summary>
/// <remarks>Every scenario also checks that the output is that of a sequential run.</remarks>
public sealed class JobScenarios
{
    /// <summary>A single worker does all tasks, one after the other.</summary>
    /// <remarks>Usual bugs: the order of the keys depends on the culture; a key is in the wrong output file.</remarks>
    [Scenario(Part = "A", Servers = 1, ChangedIn = "1.5.0")]
    public async Task One_worker_counts_the_words_of_all_files(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 4, reduces: 3));
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>Several workers compute an index, whose values differ from file to file.</summary>
    /// <remarks>Usual bug: two workers write temporary files with the same name.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task An_index_lists_the_files_of_each_word(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 6, reduces: 4));
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>Each worker ends when the job is done, and IsDone is already true then.</summary>
    /// <remarks>Usual bugs: only one worker is told that the job is done; IsDone waits until the workers have ended.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task All_workers_end_once_IsDone_is_true(JobCluster cluster)
    {
        cluster.DemandsEndOfWorkers = true;
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 3, reduces: 2));
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>Keys can contain punctuation. Values and results can also contain spaces and tabs, or be empty.</summary>
    /// <remarks>Usual bugs: a value ends at its first space; a key ends at its first comma or colon; a line with an empty value is
    /// lost.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task Values_can_be_empty_or_contain_spaces_and_punctuation(JobCluster cluster)
    {
        cluster.Start(JobPlan.Draw(cluster.RandomFor(0), Functions.Index, files: 6, reduces: 1));
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>A partition without keys has an empty output file.</summary>
    /// <remarks>Usual bug: a map writes no file for a partition without pairs, and the reduce fails.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task A_partition_without_keys_has_an_empty_file(JobCluster cluster)
    {
        var plan = JobPlan.Draw(cluster.RandomFor(0), Functions.WordCount, files: 3, reduces: 12, words: 3);
        string empty = plan.Job.Inputs[cluster.RandomFor(1).Next(plan.Job.Inputs.Count)];
        var inputs = plan.Inputs.ToDictionary(input => input.Key, input => input.Key == empty ? "" : input.Value);
        cluster.Start(plan with { Inputs = inputs });
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>All workers run maps at the same time, and later all run reduces.</summary>
    /// <remarks>Usual bug: the coordinator gives out a task only when the previous one is done.</remarks>
    [Scenario(Part = "A", Servers = 4, ChangedIn = "1.5.0")]
    public async Task All_workers_work_at_the_same_time(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 8, reduces: 8);
        cluster.Start(plan with { KeyTime = _ => 500.Milliseconds() });
        await cluster.WhenAsync("the first reduce", () => cluster.Watch.HasReduced);
        await cluster.UntilAllWorkAsync(
            Rules.NextPhase, "reduces on all workers", "after the last map", () => cluster.Watch.ReducesAtOnce == cluster.Workers.Count);
        await cluster.FinishAsync(Rules.Job);
        var (atOnce, all) = (cluster.Watch.MapsAtOnce, cluster.Workers.Count);
        Rules.TwelveMaps.Check(atOnce == all, $"only {atOnce} of {all} workers ran maps at the same time");
    }

    /// <summary>Without failures, each task is done only once, and no worker is idle while there are tasks.</summary>
    /// <remarks>Usual bug: the coordinator gives the same task to every worker that asks before it is done.</remarks>
    [Scenario(Part = "A", Servers = 4, ChangedIn = "1.5.0")]
    public async Task Without_failures_each_task_is_done_once(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 12, reduces: 4);
        cluster.Start(plan with { MapTime = _ => 2.Seconds() });
        await cluster.UntilAllWorkAsync(
            Rules.TwelveMaps,
            "the first reduce after 12 maps of 2 s on 4 workers",
            "while the job is under way",
            () => cluster.Watch.HasReduced);
        await cluster.FinishAsync(Rules.Job);
        cluster.CheckDoneOnce();
    }

    /// <summary>Reduces wait for the last map, and workers for the last reduce. Idle workers ask for tasks only a few times a
    /// second.</summary>
    /// <remarks>Usual bugs: reduces begin when the last map has only been given out; a worker ends when no task is left to give out; a
    /// worker asks without a pause; the timeout of a map ends the time of the reduce with the same number.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task Idle_workers_wait_for_the_last_task(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        var plan = JobPlan.DrawFull(random, Functions.WordCount, files: 4, reduces: 3);
        string lastMap = plan.Job.Inputs[random.Next(plan.Job.Inputs.Count)];
        int lastReduce = random.Next(plan.Reduces);
        cluster.Start(plan with
        {
            MapTime = file => file == lastMap ? 8.Seconds() : 1.Seconds(),
            KeyTime = key => Job.PartitionOf(key, plan.Reduces) == lastReduce ? 300.Milliseconds() : 20.Milliseconds(),
        });
        await cluster.FinishAsync(Rules.Job);
        cluster.CheckDoneOnce();
        long requests = cluster.Workers.Max(worker => worker.Node.Calls) / Math.Max(1, (long)cluster.World.Now.TotalSeconds);
        Rules.Requests.Check(cluster.World, requests, "requests from one worker in a second");
    }
}
