namespace Labs.MapReduceLab.Tests;

/// <summary>The demands of the handout. A comment gives the reference's worst value in a soak.</summary>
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

    // 20.5 s. A worker may still be doing a task that was given to another one.
    public static readonly TimeRule WorkersEnd = Rule.Within(
        "workers-end", "all", "When the job is done, each worker ends within {}.", 60.Seconds(), "a-worker-never-ends");

    // 14.1 s
    public static readonly TimeRule Job = Rule.Within(
        "job-ends",
        "A",
        "A job with a dozen tasks of a few seconds each must end within {}, even if a worker fails. In a test with many faults, the "
        + "time counts from the end of the faults. Larger jobs get more time.",
        60.Seconds(),
        "the-job-never-ends");

    // 6.1 s. A single worker takes twice as long as the limit.
    public static readonly TimeRule TwelveMaps = Rule.Within(
        "parallel-maps",
        "A",
        "All workers must run maps at the same time. For example, four workers must finish 12 maps of 2 s each within {}. After "
        + "faults have ended, every worker must be back at work within a minute.",
        12.Seconds(),
        "one-after-the-other");

    // An idle worker asks every 0.2 s.
    public static readonly TimeRule NextPhase = Rule.Within(
        "parallel-reduces",
        "A",
        "If there are enough reduce tasks, every worker must be running one within {} after the first reduce has begun.",
        2.Seconds(),
        "one-after-the-other");

    // 5
    public static readonly AmountRule Requests = Rule.AtMost(
        "few-requests", "A", "On average, a worker sends at most {} requests a second.", 10, "budget");

    public static readonly AmountRule OneWorker = Rule.AtMost(
        "no-needless-work",
        "all",
        "A task goes to only {} worker at first, and to at most one more each time its timeout of ten seconds runs out. A task that "
        + "is done is never given out again. A map that a crash has interrupted must run again, and the tests generously allow three "
        + "repeated maps for each crash. (If you let a worker run two tasks at once, they allow six, and so on.) Between getting a task "
        + "and reporting it, your worker may add at most 200 ms of delays of its own.",
        1,
        "budget");

    // The coordinator has 11 s, and the idle worker asks every 0.2 s.
    public static readonly TimeRule NextWorker = Rule.Within(
        "next-worker",
        "B",
        "If a worker begins a task and doesn't finish it, an idle worker must begin the same task at most {} later. Each task has its "
        + "own timeout, so two late tasks must not delay each other.",
        12500.Milliseconds(),
        "the-job-never-ends");

    // 75.9 s
    public static readonly TimeRule JobWithFaults = Rule.Within(
        "job-survives",
        "B",
        "As long as one worker remains, a job must end within {}, whichever of this lab's faults occur.",
        300.Seconds(),
        "the-job-never-ends");
}
