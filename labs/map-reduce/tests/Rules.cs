namespace Labs.MapReduceLab.Tests;

/// <summary>The requirements that the lab's README states and its tests check.</summary>
/// <remarks>
/// <para>The arguments of a rule are its id, the README table that lists it (a part, or "all"), its sentence, its limit if it has one, and
/// the anchor of its hints in FAILURES.md. The README's tables are generated from these fields, so run <c>./lab rules map-reduce
/// --write</c> after a change.</para>
/// <para><c>{}</c> in a sentence stands for the limit. All other numbers in a sentence are plain text, which you must keep in step with the
/// scenarios and with <c>Pace.TaskTimeout</c>, the time after which the coordinator reassigns a task.</para>
/// <para>A limit must leave room for any correct solution. For comparison, the comments give the worst value that the reference solution
/// has shown in a soak test (many trials with fresh seeds).</para>
/// </remarks>
internal static class Rules
{
    public static readonly Rule RightCalls = Rule.Safety(
        "right-calls",
        "all",
        "The map function gets the name and the text of an input file. The reduce function gets keys and values as the maps returned them.",
        "wrong-call");

    public static readonly Rule AllValues = Rule.Safety(
        "all-values", "all", "The reduce function gets all values of its key in one call, and each value once.", "values-are-missing");

    public static readonly Rule WholeFiles = Rule.Safety(
        "whole-files", "all", "An output file is complete as soon as it exists.", "half-a-file");

    public static readonly Rule RightOutput = Rule.Safety(
        "right-output",
        "all",
        "An output file has the same text as in a sequential run, and is never removed. Another worker may replace it with an identical file.",
        "wrong-output");

    public static readonly Rule DoneWhenWritten = Rule.Safety(
        "done-when-written", "all", "`IsDone` is true only when all output files exist, and then it stays true.", "ended-too-early");

    public static readonly Rule EndAfterJob = Rule.Safety(
        "end-after-job", "all", "A worker's `RunAsync` completes only when the job is done, and `IsDone` is true.", "ended-too-early");

    // The reference needs up to 20.5 s, because a worker may still be busy with a task that another worker has finished.
    public static readonly TimeRule WorkersEnd = Rule.Within(
        "workers-end", "all", "When the job is done, each worker ends within {}.", 60.Seconds(), "a-worker-never-ends");

    // The reference needs up to 14.1 s.
    public static readonly TimeRule Job = Rule.Within(
        "job-ends",
        "A",
        "A job with a dozen tasks of a few seconds each must end within {}, even if a worker fails. In a test with many faults, the "
        + "time counts from the end of the faults. Larger jobs get more time.",
        60.Seconds(),
        "the-job-never-ends");

    // The reference needs up to 6.1 s. Running the maps one after the other takes twice the limit.
    public static readonly TimeRule TwelveMaps = Rule.Within(
        "parallel-maps",
        "A",
        "All workers must run maps at the same time. For example, four workers must finish 12 maps of 2 s each within {}. After "
        + "faults have ended, every worker must be back at work within a minute.",
        12.Seconds(),
        "one-after-the-other");

    // The reference's idle workers ask every 0.2 s, so they all learn quickly that the reduces have begun.
    public static readonly TimeRule NextPhase = Rule.Within(
        "parallel-reduces",
        "A",
        "If there are enough reduce tasks, every worker must be running one within {} after the first reduce has begun.",
        2.Seconds(),
        "one-after-the-other");

    // The reference sends up to 5.
    public static readonly AmountRule Requests = Rule.AtMost(
        "few-requests", "A", "On average, a worker sends at most {} requests a second.", 10, "budget");

    // The limit is the number of attempts at one task if nothing fails. A check that must allow more attempts multiplies it.
    public static readonly AmountRule OneWorker = Rule.AtMost(
        "no-needless-work",
        "all",
        "A task goes to only {} worker at first, and to at most one more each time its timeout of ten seconds runs out. A task that "
        + "is done is never given out again. A map that a crash has interrupted must run again, and the tests generously allow three "
        + "repeated maps for each crash. (If you let a worker run two tasks at once, they allow six, and so on.) Between getting a task "
        + "and reporting it, your worker may add at most 200 ms of delays of its own.",
        1,
        "budget");

    // The timeout is 10 s, and the coordinator may take another second to notice. The rest is for an idle worker to ask and begin.
    public static readonly TimeRule NextWorker = Rule.Within(
        "next-worker",
        "B",
        "If a worker begins a task and doesn't finish it, an idle worker must begin the same task at most {} later. Each task has its "
        + "own timeout, so two late tasks must not delay each other.",
        12500.Milliseconds(),
        "the-job-never-ends");

    // The reference needs up to 75.9 s.
    public static readonly TimeRule JobWithFaults = Rule.Within(
        "job-survives",
        "B",
        "As long as one worker remains, a job must end within {}, whichever of this lab's faults occur.",
        300.Seconds(),
        "the-job-never-ends");
}
