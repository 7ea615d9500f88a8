using System.Collections;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Describes the objects that code waits for.</summary>
internal static class WaitText
{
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

    // A channel with a single reader doesn't tell its length, but its queue does.
    private static string OfChannel(object channel)
    {
        object? queue = FieldOf(channel, "_items");
        return queue?.GetType().GetProperty("Count")?.GetValue(queue) switch
        {
            0 => "empty channel",
            int count => $"channel with {FieldText.Items(count)}",
            _ => "channel",
        };
    }
}
