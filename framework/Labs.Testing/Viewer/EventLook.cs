using System.Text.Json.Serialization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The look of a kind of event in the picture. It is a part of <see cref="PageData"/>.</summary>
/// <param name="Mark">The shape in the node's column: <c>dot</c>, <c>disc</c>, <c>ring</c>, <c>square</c>, <c>dash</c> or
/// <c>cross</c>.</param>
/// <param name="Code">The title above its line of code.</param>
/// <param name="Arrow">The arrow before the other node; empty if that is not shown.</param>
/// <param name="HasLabel">Whether its row begins with the name of the kind.</param>
/// <param name="IsSetting">Whether it only sets up the network, so that several such events in a row are folded.</param>
internal sealed record EventLook(
    string Mark = "dot", string Code = "Done by", string Arrow = "", bool HasLabel = true, bool IsSetting = false)
{
    [JsonPropertyOrder(-1)]
    public string Kind { get; init; } = "";

#pragma warning disable CS8524 // Without a default, the compiler reports a new kind of event.
    public static EventLook Of(EventKind kind) => kind switch
    {
        EventKind.Send => new(Code: "Sent by", Arrow: "\u2192"),
        EventKind.Reply => new(Code: "Answered by", Arrow: "\u2192"),
        EventKind.Receive or EventKind.Answer or EventKind.Late or EventKind.Timeout => new(Arrow: "\u2190"),
        EventKind.Save => new("square", "Saved by"),
        EventKind.Log => new("dash", "Written by"),
        EventKind.Throw => new("cross", "Thrown by"),
        EventKind.Crash or EventKind.Conflict => new("cross"),
        EventKind.Start => new("ring"),
        EventKind.State => new("disc"),
        EventKind.Waits => new(Code: "Waits in"),
        EventKind.Exit => new(Code: "Returned in"),
        EventKind.Latency => new(IsSetting: true),
        EventKind.Note or EventKind.Story or EventKind.Deviates or EventKind.Explanation or EventKind.Failure => new(HasLabel: false),
        EventKind.Lost or EventKind.Call or EventKind.Read or EventKind.Write or EventKind.Rename or EventKind.Pause or EventKind.Resume
            or EventKind.Cut or EventKind.Join or EventKind.Partition or EventKind.Heal or EventKind.Drift
            or EventKind.Clock or EventKind.Invoke or EventKind.Return or EventKind.Order or EventKind.Called or EventKind.Returned
            or EventKind.Expects or EventKind.Pending or EventKind.Enter or EventKind.Other => new(),
    };
#pragma warning restore CS8524
}
