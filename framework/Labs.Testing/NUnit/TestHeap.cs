using System.Runtime.ExceptionServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The heap that all trials of <c>dotnet test</c> share. Its limit is set in <c>Suites.props</c>.</summary>
internal static class TestHeap
{
    private const int Megabyte = 1024 * 1024;
    private const int ReserveBytes = 128 * Megabyte;

    private static readonly long Limit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    // This is given up when the heap is full, so that the trial can still end and be reported. Its pages are never touched.
    private static byte[]? _reserve;
    private static int _overflows;

    static TestHeap() => AppDomain.CurrentDomain.FirstChanceException += NoteOverflow;

    /// <summary>Whether the objects that are still in use take half of the heap.</summary>
    public static bool IsHalfFull() => Holds(Limit / 2);

    /// <summary>Whether earlier trials have left so much behind that the next one may lack memory. Ask only between trials.</summary>
    public static bool HasLeftovers() => Holds(ReserveBytes + (Limit / 16));

    /// <summary>Runs a trial. It fails if the heap overflows meanwhile, even if the submission catches the exception.</summary>
    public static TrialResult Guard(ulong seed, Func<TrialResult> run)
    {
        int overflowsBefore = Volatile.Read(ref _overflows);
        try
        {
            _reserve ??= GC.AllocateUninitializedArray<byte>(ReserveBytes);
            var result = run();
            bool hasOverflowed = Volatile.Read(ref _overflows) != overflowsBefore;
            // A loop that has used up its steps is endless, whichever trial has filled the heap.
            bool isLoop = result.Run.Failure?.Kind == FailureKind.BusyLoop;
            return hasOverflowed && !isLoop ? Overflowed(seed, result.Run.Failure?.Details ?? "") : result;
        }
        catch (OutOfMemoryException)
        {
            return Overflowed(seed, details: "");
        }
    }

    private static bool Holds(long bytes) =>
        GC.GetTotalMemory(forceFullCollection: false) > bytes && GC.GetTotalMemory(forceFullCollection: true) > bytes;

    private static TrialResult Overflowed(ulong seed, string details) => TrialResult.WithoutRun(seed, MemoryFailure.Of(Limit, details));

    private static void NoteOverflow(object? sender, FirstChanceExceptionEventArgs args)
    {
        if (args.Exception is not OutOfMemoryException)
            return;
        _reserve = null;
        Interlocked.Increment(ref _overflows);
    }
}
