using System.Collections;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Describes the state of a task, cancellation token, lock or channel in a student's field, for a failure report.</summary>
/// <remarks>Locks and channels are inspected through their private fields, by name. Renaming such a field in <see cref="AsyncLock"/>, or a
/// change in .NET's channels, breaks this class without a compiler error.</remarks>
internal static class WaitText
{
    /// <summary>Describes a value whose layout is <see cref="LayoutKind.Wait"/>.</summary>
    public static string Of(object wait) => wait switch
    {
        Task { IsCompleted: false } => "pending task",
        Task { IsCanceled: true } => "canceled task",
        Task { IsFaulted: true } => "failed task",
        Task => "completed task",
        CancellationTokenSource { IsCancellationRequested: true } or CancellationToken { IsCancellationRequested: true } => "canceled",
        CancellationTokenSource or CancellationToken => "not canceled",
        AsyncLock => OfLock(wait),
        _ => OfChannel(wait),
    };

    private static string OfLock(object gate)
    {
        int waiting = ((ICollection)FieldOf(gate, "_waiting")!).Count;
        return FieldOf(gate, "_isHeld") is true ? $"held lock with {waiting} waiting" : "free lock";
    }

    private static object? FieldOf(object owner, string name) =>
        Array.Find(InstanceField.Of(owner.GetType()), field => field.Name == name)?.Read(owner);

    // A single-reader channel doesn't support Count, so this asks the channel's internal queue instead.
    private static string OfChannel(object channel)
    {
        object? queue = FieldOf(channel, "_items");
        return queue?.GetType().GetProperty("Count")?.GetValue(queue) switch
        {
            0 => "empty channel",
            int count => $"channel with {FieldText.DescribeItemCount(count)}",
            _ => "channel",
        };
    }
}
