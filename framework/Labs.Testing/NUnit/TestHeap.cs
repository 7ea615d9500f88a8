using System.Runtime.ExceptionServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns running out of memory into an ordinary failed trial, instead of a crash of <c>dotnet test</c>.</summary>
/// <remarks>All trials share the heap of the test process, whose limit is set in <c>Suites.props</c>. A student's endless loop can fill the
/// heap, and then even reporting the failure would throw. So this class holds a block of memory in reserve, and releases it as soon as any
/// thread throws <see cref="OutOfMemoryException"/>.</remarks>
internal static class TestHeap
{
    private const int Megabyte = 1024 * 1024;
    private const int ReserveBytes = 128 * Megabyte;

    private static readonly long Limit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    // Null after an overflow, until the next trial allocates it again. Its pages are never touched, so it counts against the heap's limit
    // without using physical memory.
    private static byte[]? _reserve;
    private static int _overflowCount;

    // This event is raised before any catch block runs, so it also sees the exceptions that a submission swallows.
    static TestHeap() => AppDomain.CurrentDomain.FirstChanceException += OnFirstChanceException;

    /// <summary>Whether the objects that are still in use take more than half of the heap.</summary>
    public static bool IsHalfFull() => LiveBytesExceed(Limit / 2);

    /// <summary>Whether earlier trials still hold so much memory that the next trial may run short.</summary>
    /// <remarks>The reserve is in use too, so it is added to the threshold. Call this only between trials, or a running trial's objects
    /// count as leftovers.</remarks>
    public static bool HasLeftovers() => LiveBytesExceed(ReserveBytes + (Limit / 16));

    /// <summary>Runs a trial, and fails it if the heap overflows meanwhile, even if the submission catches the exception.</summary>
    /// <remarks>An overflow on any thread counts, so a trial can fail here because a parallel trial has taken the memory.
    /// <see cref="TrialBatch"/> therefore discards such a result. It reruns the trial alone, unless an endless trial may still hold the
    /// memory.</remarks>
    public static TrialResult Guard(ulong seed, Func<TrialResult> run)
    {
        int overflowsBefore = Volatile.Read(ref _overflowCount);
        try
        {
            _reserve ??= GC.AllocateUninitializedArray<byte>(ReserveBytes);
            var result = run();
            bool hasOverflowed = Volatile.Read(ref _overflowCount) != overflowsBefore;
            // If the simulator has detected an endless loop, keep that failure. It is true no matter which trial filled the heap.
            bool isBusyLoop = result.Run.Failure?.Kind == FailureKind.BusyLoop;
            return hasOverflowed && !isBusyLoop ? OutOfMemoryResult(seed, result.Run.Failure?.Details ?? "") : result;
        }
        catch (OutOfMemoryException)
        {
            return OutOfMemoryResult(seed, details: "");
        }
    }

    // A full collection is slow, so force it only if the cheap figure, which includes garbage, is over the threshold.
    private static bool LiveBytesExceed(long bytes) =>
        GC.GetTotalMemory(forceFullCollection: false) > bytes && GC.GetTotalMemory(forceFullCollection: true) > bytes;

    private static TrialResult OutOfMemoryResult(ulong seed, string details) =>
        TrialResult.WithoutRun(seed, MemoryFailure.Of(Limit, details));

    private static void OnFirstChanceException(object? sender, FirstChanceExceptionEventArgs args)
    {
        if (args.Exception is not OutOfMemoryException)
            return;
        _reserve = null;
        Interlocked.Increment(ref _overflowCount);
    }
}
