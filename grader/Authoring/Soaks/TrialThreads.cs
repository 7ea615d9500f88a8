using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;

namespace Labs.Grader.Authoring;

/// <summary>A parallel loop with a progress display, for the commands with which lab authors run many trials.</summary>
/// <remarks>The work runs on threads of this process, without the sandbox and time limits of a grade, so it must be trusted code. Progress
/// is shown as a bar or, where no bar can be drawn, as an occasional line on standard error.</remarks>
/// <param name="jobs">The maximum number of threads.</param>
internal sealed class TrialThreads(int jobs, CommandContext context)
{
    private static readonly TimeSpan ProgressLinePeriod = TimeSpan.FromSeconds(30);

    public TextWriter Output => context.Output;

    /// <summary>Calls <paramref name="step"/> in parallel for each index from 0 to <paramref name="count"/> - 1, and waits for all
    /// calls.</summary>
    /// <exception cref="OperationCanceledException">The work was canceled. Some calls may still be running.</exception>
    public void Run(string title, int count, Action<int> step) =>
        Screen.Open(context).RunWithProgress(isQuiet: false, Spectre.Console.Markup.Escape(title), count, bar =>
        {
            int done = 0;
            var allSteps = Task.Run(() => Threads.ForEach(Enumerable.Range(0, count), jobs, Work, context.Cancel), context.Cancel);
            var stopwatch = Stopwatch.StartNew();
            // A trial may never end, so Ctrl-C must not wait for the trials. They run in the background, and only this wait is interrupted.
            // WaitAny returns -1 each time the period passes with work still running.
            while (Task.WaitAny([allSteps], (int)ProgressLinePeriod.TotalMilliseconds, context.Cancel) < 0)
            {
                // The bar is null if the output is not a terminal.
                if (bar is null && Volatile.Read(ref done) is > 0 and var finished)
                    context.Error.WriteLine($"{title}: {finished:N0} of {count:N0}, about {TimeLeft.InWords(stopwatch.Elapsed / finished * (count - finished))} left");
            }

            // Rethrow the exception of a failed step, if any.
            allSteps.GetAwaiter().GetResult();

            void Work(int index, int thread, CancellationToken stop)
            {
                step(index);
                Interlocked.Increment(ref done);
                bar?.Increment(1);
            }
        });
}
