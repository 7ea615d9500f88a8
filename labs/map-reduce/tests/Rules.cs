namespace Labs.MapReduceLab.Tests;

/// <summary>What a MapReduce solution must do, stated once for both the lab's README and its tests.</summary>
/// <remarks>
/// <para>Take <see cref="WorkersEnd"/>. Its <c>{}</c> is replaced with the limit, and the sentence appears in the README's table for all
/// parts. The other tables are "A" (jobs without faults) and "B" (workers that crash). If a worker exceeds the limit, the failure report
/// quotes the same sentence, and links to the section of FAILURES.md that <c>hints</c> names. Reports identify a rule by its id, while only
/// the tests use the field's name.</para>
/// <para>Only the limit reaches the checks. Any other number in a sentence is plain text, which you must keep in step with the scenarios by
/// hand. A limit must leave room for any correct solution. For comparison, the comments give the worst value that the reference solution
/// has shown in many trials.</para>
/// </remarks>
internal static class Rules
{
    public static readonly Rule RightCalls = Rule.Safety(
        id: "right-calls",
        table: "all",
        "The map function gets the name and the text of an input file. The reduce function gets keys and values as the maps returned them.",
        hints: "wrong-call");

    public static readonly Rule AllValues = Rule.Safety(
        id: "all-values",
        table: "all",
        "The reduce function gets all values of its key in one call, and each value once.",
        hints: "values-are-missing");

    public static readonly Rule WholeFiles = Rule.Safety(
        id: "whole-files", table: "all", "An output file is complete as soon as it exists.", hints: "half-a-file");

    public static readonly Rule RightOutput = Rule.Safety(
        id: "right-output",
        table: "all",
        "An output file has the same text as in a sequential run, and is never removed. Another worker may replace it with an identical file.",
        hints: "wrong-output");

    public static readonly Rule DoneWhenWritten = Rule.Safety(
        id: "done-when-written",
        table: "all",
        "`IsDone` is true only when all output files exist, and then it stays true.",
        hints: "ended-too-early");

    // Two conditions must hold when a worker ends: all output files exist, and the coordinator reports IsDone.
    public static readonly Rule EndAfterJob = Rule.Safety(
        id: "end-after-job",
        table: "all",
        "A worker's `RunAsync` completes only when the job is done, and `IsDone` is true.",
        hints: "ended-too-early");

    // The reference needs up to 20.5 s, because a worker may still be busy with a task that another worker has finished.
    public static readonly TimeRule WorkersEnd = Rule.Within(
        id: "workers-end",
        table: "all",
        "When the job is done, each worker ends within {}.",
        limit: 60.Seconds(),
        hints: "a-worker-never-ends");

    // The reference needs up to 14.1 s. The limit is loose, because it only has to catch a job that is stuck. JobSearch extends it for a
    // large job, mainly by 400 ms for each combination of a map and a reduce.
    public static readonly TimeRule Job = Rule.Within(
        id: "job-ends",
        table: "A",
        "A job with a dozen tasks of a few seconds each must end within {}, even if a worker fails. In a test with many faults, the "
        + "time counts from the end of the faults. Larger jobs get more time.",
        limit: 60.Seconds(),
        hints: "the-job-never-ends");

    // The reference needs up to 6.1 s. Running the maps one after the other takes twice the limit. The 12 maps of 2 s are in
    // Without_failures_each_task_is_done_once and in BusyJob. For the minute, BusyJob uses the limit of the rule Job.
    public static readonly TimeRule TwelveMaps = Rule.Within(
        id: "parallel-maps",
        table: "A",
        "All workers must run maps at the same time. For example, four workers must finish 12 maps of 2 s each within {}. After "
        + "faults have ended, every worker must be back at work within a minute.",
        limit: 12.Seconds(),
        hints: "one-after-the-other");

    // The reference's idle workers ask every 0.2 s, so they all learn quickly that the reduces have begun.
    public static readonly TimeRule NextPhase = Rule.Within(
        id: "parallel-reduces",
        table: "A",
        "If there are enough reduce tasks, every worker must be running one within {} after the first reduce has begun.",
        limit: 2.Seconds(),
        hints: "one-after-the-other");

    // The reference sends up to 5 requests a second.
    public static readonly AmountRule Requests = Rule.AtMost(
        id: "few-requests", table: "A", "On average, a worker sends at most {} requests a second.", limit: 10, hints: "budget");

    // The limit is the number of attempts at one task if nothing fails. A check that allows three attempts uses OneWorker.Times(3). The
    // other numbers belong to this code:
    // - Ten seconds: Pace.TaskTimeout.
    // - Three maps for each crash: JobWatch.MapsPerCrash.
    // - 200 ms: the map in A_worker_has_its_full_ten_seconds, and AttemptWatch.StartDelayMax, must leave room for them.
    public static readonly AmountRule OneWorker = Rule.AtMost(
        id: "no-needless-work",
        table: "all",
        "A task goes to only {} worker at first, and to at most one more each time its timeout of ten seconds runs out. A task that "
        + "is done is never given out again. A map that a crash has interrupted must run again, and the tests generously allow three "
        + "repeated maps for each crash. (If you let a worker run two tasks at once, they allow six, and so on.) Between getting a task "
        + "and reporting it, your worker may add at most 200 ms of delays of its own.",
        limit: 1,
        hints: "budget");

    // This limit is tight, because it tests the timeout itself. That is 10 s, and the coordinator may take another second to notice. The
    // rest is for an idle worker to ask and begin.
    public static readonly TimeRule NextWorker = Rule.Within(
        id: "next-worker",
        table: "B",
        "If a worker begins a task and doesn't finish it, an idle worker must begin the same task at most {} later. Each task has its "
        + "own timeout, so two late tasks must not delay each other.",
        limit: 12500.Milliseconds(),
        hints: "the-job-never-ends");

    // The reference needs up to 75.9 s. Like Job, this only has to catch a job that is stuck, and each fault can cost a timeout.
    public static readonly TimeRule JobWithFaults = Rule.Within(
        id: "job-survives",
        table: "B",
        "As long as one worker remains, a job must end within {}, whichever of this lab's faults occur.",
        limit: 300.Seconds(),
        hints: "the-job-never-ends");
}
