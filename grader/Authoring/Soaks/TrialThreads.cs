using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;

namespace Labs.Grader.Authoring;

/// <summary>Runs many trials of trusted code in this process, and shows the progress.</summary>
internal sealed class TrialThreads(int jobs, CommandContext context)
{
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(30);

    public TextWriter Output => context.Output;

    /// <summary>Does some steps, and waits for all of them.</summary>
    /// <param name="step">Does the step with this number, from 0.</param>
    /// <exception cref="OperationCanceledException">The work was canceled.</exception>
    public void Run(string title, int count, Action<int> step) =>
        Screen.Open(context).Watch(isQuiet: false, Spectre.Console.Markup.Escape(title), count, bar =>
        {
            int done = 0;
            var all = Task.Run(() => Threads.ForEach(Enumerable.Range(0, count), jobs, Work, context.Cancel), context.Cancel);
            var watch = Stopwatch.StartNew();
            // Ctrl-C doesn't wait for the trials, because one of them may never end.
            while (Task.WaitAny([all], (int)LinePeriod.TotalMilliseconds, context.Cancel) < 0)
            {
                if (bar is null && Volatile.Read(ref done) is > 0 and var some)
                    context.Error.WriteLine($"{title}: {some:N0} of {count:N0}, about {TimeLeft.InWords(watch.Elapsed / some * (count - some))} left");
            }

            all.GetAwaiter().GetResult();

            void Work(int index, int thread, CancellationToken stop)
            {
                step(index);
                Interlocked.Increment(ref done);
                bar?.Increment(1);
            }
        });
}
