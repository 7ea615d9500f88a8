using System.Text.Json.Serialization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells the HTML page that draws a run how to display one kind of event.</summary>
/// <remarks>The page has a vertical lane for each node and a row of text for each event. This record is serialized for its scripts as a
/// part of <see cref="PageData"/>, so they depend on the members' names.</remarks>
/// <param name="Mark">The shape in the node's lane: <c>dot</c>, <c>disc</c>, <c>ring</c>, <c>square</c>, <c>dash</c> or
/// <c>cross</c>.</param>
/// <param name="Code">The words that introduce the event's source location, as in "Sent by Server.cs:12".</param>
/// <param name="Arrow">The arrow between the row's node and its peer; empty if the row doesn't show a peer.</param>
/// <param name="HasLabel">Whether the row begins with the name of the kind, such as "send".</param>
/// <param name="IsSetting">Whether the event only configures the network. The page folds consecutive events of this sort into one
/// row.</param>
internal sealed record EventLook(
    string Mark = "dot", string Code = "Done by", string Arrow = "", bool HasLabel = true, bool IsSetting = false)
{
    /// <summary>The <see cref="TraceEvent.Kind"/> by which the scripts find this look. <see cref="Of"/> leaves it for the caller to set,
    /// because a lab can name its own kinds, which all map to <see cref="EventKind.Other"/>.</summary>
    [JsonPropertyOrder(-1)]
    public string Kind { get; init; } = "";

#pragma warning disable CS8524 // There is no default arm on purpose, so that the compiler flags a new EventKind that is missing here.
    public static EventLook Of(EventKind kind) => kind switch
    {
        EventKind.Send => new(Code: "Sent by", Arrow: "\u2192"),
        EventKind.Reply => new(Code: "Answered by", Arrow: "\u2192"),
        // A request arrives, a reply arrives in time or too late, or a call ends without a reply.
        EventKind.Receive or EventKind.Answer or EventKind.Late or EventKind.Timeout => new(Arrow: "\u2190"),
        EventKind.Save => new(Mark: "square", Code: "Saved by"),
        EventKind.Log => new(Mark: "dash", Code: "Written by"),
        EventKind.Throw => new(Mark: "cross", Code: "Thrown by"),
        EventKind.Crash or EventKind.Conflict => new(Mark: "cross"),
        EventKind.Start => new(Mark: "ring"),
        EventKind.State => new(Mark: "disc"),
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
