namespace Labs.MapReduceLab.Tests;

/// <summary>Part A: tests that a job without failures has the right output, and that the workers share its tasks.</summary>
/// <remarks>
/// <para>A job has one map task for each input file, and one reduce task for each <i>partition</i> of the keys. <c>JobPlan.Draw</c>
/// generates a job with random texts, whose maps take 1 to 3 s. <c>DrawFull</c> also makes sure that every partition has a key.
/// <c>MapTime</c> sets how long the map of a file takes, and <c>KeyTime</c> how long the reduce function takes for one key. Keep each task
/// below the task timeout of 10 s, or the coordinator rightly gives it to a second worker.</para>
/// <para>In every scenario, <see cref="JobCluster"/> compares each call of the map and reduce functions, and each output file, with a
/// sequential run. So a scenario that only starts a job and waits for it still checks the result. <c>cluster.Watch</c> records those calls.
/// <c>FinishAsync</c> waits for the coordinator's <c>IsDone</c>, and <c>WhenAsync</c> and <c>UntilAllWorkAsync</c> wait for a condition.
/// Each wait fails the trial after the time limit of its rule, by default <c>Rules.Job</c>.</para>
/// <para>There are three workers unless <c>Servers</c> says otherwise. <c>RandomFor(n)</c> is the seed's random stream number n.</para>
/// </remarks>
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

    /// <summary>Several workers build an inverted index. Unlike in a word count, the values differ from file to file, so mixed-up files
    /// show.</summary>
    /// <remarks>Usual bug: two workers write temporary files with the same name.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task An_index_lists_the_files_of_each_word(JobCluster cluster)
    {
        cluster.Start(JobPlan.DrawFull(cluster.RandomFor(0), Functions.PlainIndex, files: 6, reduces: 4));
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>Each worker's <c>RunAsync</c> completes when the job is done, and <c>IsDone</c> is already true by then.</summary>
    /// <remarks>Usual bugs: only one worker is told that the job is done; <c>IsDone</c> waits until the workers have ended.</remarks>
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
        // With so few words, at least half of the twelve partitions get no key. One of the input files is emptied as well.
        var plan = JobPlan.Draw(cluster.RandomFor(0), Functions.WordCount, files: 3, reduces: 12, words: 3);
        string emptyFile = plan.Job.Inputs[cluster.RandomFor(1).Next(plan.Job.Inputs.Count)];
        var inputs = plan.Inputs.ToDictionary(input => input.Key, input => input.Key == emptyFile ? "" : input.Value);
        cluster.Start(plan with { Inputs = inputs });
        await cluster.FinishAsync(Rules.Job);
    }

    /// <summary>All workers run maps at the same time, and later all run reduces.</summary>
    /// <remarks>Usual bug: the coordinator gives out a task only when the previous one is done.</remarks>
    [Scenario(Part = "A", Servers = 4, ChangedIn = "1.5.0")]
    public async Task All_workers_work_at_the_same_time(JobCluster cluster)
    {
        var plan = JobPlan.DrawFull(cluster.RandomFor(0), Functions.WordCount, files: 8, reduces: 8);
        // Slow keys make a reduce outlast the 200 ms for which an idle worker pauses between requests, so the reduces can overlap.
        cluster.Start(plan with { KeyTime = _ => 500.Milliseconds() });
        await cluster.WhenAsync("the first reduce", () => cluster.Watch.HasReduced);
        await cluster.UntilAllWorkAsync(
            Rules.NextPhase, "reduces on all workers", "after the last map", () => cluster.Watch.ReducesAtOnce == cluster.Workers.Count);
        await cluster.FinishAsync(Rules.Job);
        // MapsAtOnce, like ReducesAtOnce, is the peak over the whole run, so the maps can be checked afterwards.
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

    /// <summary>Reduces wait for the last map, and idle workers wait for the last reduce, asking for a task only a few times a
    /// second.</summary>
    /// <remarks>Usual bugs: reduces begin when the last map has merely been given out; a worker ends when no task is left to give out; a
    /// worker asks without a pause; the timer of a map makes the reduce with the same number time out.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task Idle_workers_wait_for_the_last_task(JobCluster cluster)
    {
        var random = cluster.RandomFor(0);
        var plan = JobPlan.DrawFull(random, Functions.WordCount, files: 4, reduces: 3);
        // One map and one reduce take much longer than the rest, so that the other workers are idle at the end of each phase. The slow map
        // ends shortly before its timeout, so a timer left over from a map can fire during the reduces.
        string slowFile = plan.Job.Inputs[random.Next(plan.Job.Inputs.Count)];
        int slowPartition = random.Next(plan.Reduces);
        cluster.Start(plan with
        {
            MapTime = file => file == slowFile ? 8.Seconds() : 1.Seconds(),
            KeyTime = key => Job.PartitionOf(key, plan.Reduces) == slowPartition ? 300.Milliseconds() : 20.Milliseconds(),
        });
        await cluster.FinishAsync(Rules.Job);
        cluster.CheckDoneOnce();
        // Node.Calls counts all requests that a worker has sent.
        long requestsPerSecond = cluster.Workers.Max(worker => worker.Node.Calls) / Math.Max(1, (long)cluster.World.Now.TotalSeconds);
        Rules.Requests.Check(cluster.World, requestsPerSecond, "requests from one worker in a second");
    }
}
