using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <content>Begins at the event that has created a demand of a protocol, and follows the news of it to the late server.</content>
internal sealed partial class WaitChain
{
    private List<StallClue> FromDemand(TraceEvent demand, string late)
    {
        _late.Add(late);
        string source = _words.Name(demand.Node);
        List<StallClue> clues = [new($"At {When(demand)}, {source} {demand.Text}", demand)];
        if (_run.AtEnd(demand.Node) is { IsDown: true } stopped)
        {
            // The picture opens at the last link, and this event has often come too early.
            string text = $"{source} stopped for good at {When(stopped.Since)}, but what it did before still counts";
            clues.Insert(0, new(text, stopped.Since) { Source = null });
        }
        else if (demand.Node != late)
        {
            // If the link works, its last message is probably about something else.
            var last = _run.Calls.LastOrDefault(call => call.Caller == demand.Node && call.Target == late);
            if (last?.Answer is { } answer)
                clues.Insert(0, new($"{_words.Name(late)} answered the last request of {source} at {When(answer)}", answer));
            else
                clues.AddRange(Link("It", demand.Node, [late]));
        }
        else if (_run.Events.FirstOrDefault(call => call.Event == EventKind.Pending && call.Id == demand.Cause) is { } open)
        {
            clues.AddRange(Activity("It", open));
        }
        else if (_run.Calls.LastOrDefault(call => call.Target == late && call.Receive is not null) is { } heard)
        {
            string sender = _words.Name(heard.Caller);
            clues.Add(new($"The last request that it got was {Message(heard.Send)} from {sender}, at {When(heard.Receive!)}", heard.Send));
        }

        return clues;
    }
}
