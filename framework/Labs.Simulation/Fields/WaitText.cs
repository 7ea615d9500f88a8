namespace Labs.Simulation;

/// <summary>Describes the objects of the base library that code waits for.</summary>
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
        _ => OfChannel(wait),
    };

    // A channel with a single reader doesn't tell its length, but its queue does.
    private static string OfChannel(object channel)
    {
        object? queue = Array.Find(InstanceField.Of(channel.GetType()), field => field.Name == "_items")?.Read(channel);
        return queue?.GetType().GetProperty("Count")?.GetValue(queue) switch
        {
            0 => "empty channel",
            int count => $"channel with {FieldText.Items(count)}",
            _ => "channel",
        };
    }
}
