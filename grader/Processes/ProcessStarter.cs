using System.Collections.Concurrent;

namespace Labs.Grader.Processes;

/// <summary>Starts child processes from one dedicated thread, which lives as long as the grader.</summary>
/// <remarks>Use it for children that call <see cref="ParentDeath.KillOnParentExit"/>. Linux kills such a child when the <i>thread</i> that
/// started it ends, so a child started from a short-lived thread would die too early.</remarks>
internal static class ProcessStarter
{
    private static readonly BlockingCollection<Task> PendingStarts = [];

    static ProcessStarter() => new Thread(RunPendingStarts) { IsBackground = true, Name = "process starter" }.Start();

    /// <summary>Runs a function on the dedicated thread, waits for it, and passes on its result or exception.</summary>
    public static T Run<T>(Func<T> start)
    {
        var task = new Task<T>(start);
        PendingStarts.Add(task);
        return task.GetAwaiter().GetResult();
    }

    private static void RunPendingStarts()
    {
        foreach (var start in PendingStarts.GetConsumingEnumerable()) start.RunSynchronously();
    }
}

/// <summary>Keeps a child process from outliving the grader on Linux.</summary>
internal static class ParentDeath
{
    private const int SetParentDeathSignal = 1; // PR_SET_PDEATHSIG
    private const nuint SigKill = 9; // SIGKILL

    /// <summary>Asks Linux to kill this process when its parent dies. Does nothing on other systems.</summary>
    /// <remarks>A child normally exits when its pipe to the grader closes, but a paused child can't notice that. The parent must have
    /// started this process through <see cref="ProcessStarter"/>.</remarks>
    public static void KillOnParentExit()
    {
        if (OperatingSystem.IsLinux()) _ = Libc.Prctl(SetParentDeathSignal, SigKill, 0, 0, 0);
    }
}
