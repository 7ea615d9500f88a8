using System.Collections.Concurrent;

namespace Labs.Grader.Processes;

/// <summary>Starts processes on a thread that never ends, because <see cref="ParentDeath"/> depends on the starting thread.</summary>
internal static class ProcessStarter
{
    private static readonly BlockingCollection<Task> Waiting = [];

    static ProcessStarter() => new Thread(Work) { IsBackground = true, Name = "process starter" }.Start();

    /// <summary>Runs a function that starts a process.</summary>
    public static T Run<T>(Func<T> start)
    {
        var task = new Task<T>(start);
        Waiting.Add(task);
        return task.GetAwaiter().GetResult();
    }

    private static void Work()
    {
        foreach (var start in Waiting.GetConsumingEnumerable()) start.RunSynchronously();
    }
}

/// <summary>Ends a process when its parent dies.</summary>
internal static class ParentDeath
{
    private const int SetSignal = 1; // PR_SET_PDEATHSIG
    private const nuint Kill = 9; // SIGKILL

    /// <summary>Lets Linux kill this process when its parent dies.</summary>
    /// <remarks>This works even if the process is paused and can't notice that its pipe has closed. Linux watches the thread that started
    /// the process, not the whole parent, so <see cref="ProcessStarter"/> uses a thread that never ends.</remarks>
    public static void EndsThisProcess()
    {
        if (OperatingSystem.IsLinux()) _ = Libc.Prctl(SetSignal, Kill, 0, 0, 0);
    }
}
