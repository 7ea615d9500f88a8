using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows a wrong append's text through one <see cref="ValuePlace"/> on all servers, to the step that did the harm.</summary>
/// <remarks>Servers copy their values to each other, so a wrong value spreads, and the server that answers may only have received it. And
/// correct code drops the text, too, as when a former backup clears its table. So a loss counts most if the server's value has afterwards
/// <i>fed</i> the answer: it has reached the answering server through messages that changed the place.</remarks>
internal sealed class AppendTrail(FailureScene scene, WrongAppend append, ValuePlace place, string answerer)
{
    private readonly FieldHistory _fields = scene.Fields;

    private List<string> Servers => field ??=
        [.. _fields.Nodes.Where(node => append.Groups.Contains(TracedEvents.GroupOf(node)) && !scene.Index.IsInClientGroup(node))];

    // The changes of the number of copies on all servers, oldest first.
    private List<CountChange> Changes => field ??=
        [.. Servers.SelectMany(node => place.ChangesOf(append.Text, node)).OrderBy(change => change.StepIndex)];

    // The steps that have changed the place and have fed the answer, oldest first.
    private List<int> FeedingSteps => field ??= FindFeedingSteps();

    // Each server's last loss of a copy that it hasn't got back.
    private List<CountChange> Losses => field ??= [.. Changes.Where(IsLastingLoss).Reverse().DistinctBy(loss => loss.Node).Reverse()];

    /// <summary>Returns the first step after which a server has more copies than clients have written; null if there is none.</summary>
    public CountChange? FindDoubling() =>
        Changes.Find(change => change.After > change.Before && change.After > append.Writes.TimesWritten(append.Text, change.Step.Event));

    /// <summary>Returns the step in which a server got the copy that it had before a change; null if there is none.</summary>
    public CountChange? GainBefore(CountChange later) =>
        Changes.FindLast(change => change.Node == later.Node && change.StepIndex < later.StepIndex && change.After > change.Before);

    /// <summary>Returns the step in which the first server has stored the append; null if none has.</summary>
    public CountChange? FindFirstGain() => Changes.Find(change => change.After > change.Before && change.Step.Event >= append.Began);

    /// <summary>Returns the loss that best explains the answer; null if no server has lost the text.</summary>
    /// <remarks>Of the losses that have fed the answer, an overwrite says more than a cleared value, and both say more than a restart.
    /// Among equals, the last one has removed the last copy.</remarks>
    public CountChange? FindLoss() => Losses.Where(loss => !IsCopyOfLoss(loss))
        .MaxBy(loss => (HasFedAnswer(loss), !loss.Step.IsStart, place.HasContent(_fields.After(loss.StepIndex)), loss.StepIndex));

    /// <summary>Returns the answering server's own loss; null if it has none.</summary>
    public CountChange? FindLossOfAnswerer() => Losses.Find(loss => loss.Node == answerer);

    /// <summary>Whether a loss explains the answer.</summary>
    /// <remarks>It doesn't if the append had never reached the newest leader, which then rightly overwrites the others' values.</remarks>
    public bool Explains(CountChange loss)
    {
        var input = scene.Turns.At(loss.StepIndex).Input;
        bool isOverwrittenByLeader = input?.Peer is { } sender && !HasHeld(sender)
            && LeadsSince(sender, input) > LeadsSince(loss.Node, input);
        return HasFedAnswer(loss) && !isOverwrittenByLeader;
    }

    /// <summary>Returns the step in which a server that has never had the append has stored a later one, and so has left a gap that has fed
    /// the answer; null if there is none.</summary>
    public CountChange? FindGap(string laterText) => Servers.Where(node => !HasHeld(node))
        .SelectMany(node => place.ChangesOf(laterText, node))
        .Where(gain => gain.After > gain.Before && HasFedAnswer(gain) && !place.IsPartlyUnknown(append.Text, _fields.After(gain.StepIndex)))
        .MinBy(gain => gain.StepIndex);

    public bool HasHeld(string node) => Changes.Exists(change => change.Node == node && change.Step.Event >= append.Began);

    private bool HasFedAnswer(CountChange change) => FeedingSteps.Contains(change.StepIndex);

    // Returns the number of the event since which a node has been leading just before another event; 0 if it isn't leading then.
    private int LeadsSince(string node, TraceEvent happened) => scene.Index.ConditionsOf(node)
        .Where(condition => condition.Since.Id < happened.Id)
        .Reverse()
        .TakeWhile(condition => condition.Role == StateRole.Leads)
        .LastOrDefault()?.Since.Id ?? 0;

    private bool IsLastingLoss(CountChange change) => change.After < change.Before && change.Step.Event >= append.Began
        && !place.IsPartlyUnknown(append.Text, _fields.After(change.StepIndex))
        && !Changes.Exists(later => later.Node == change.Node && later.StepIndex > change.StepIndex && later.After >= change.Before);

    // Whether the server has only taken over the value of another one, which had already lost the text.
    private bool IsCopyOfLoss(CountChange loss) => scene.Turns.At(loss.StepIndex).Sending(scene.Index) is { } sending
        && Losses.Exists(earlier => earlier.Node == sending.Node && earlier.StepIndex < loss.StepIndex && earlier.Step.Event <= sending.Id);

    // Goes back from the answer. If a message has changed the place, then its sender's steps before the sending count, too.
    private List<int> FindFeedingSteps()
    {
        Dictionary<string, int> lastEvents = new() { [answerer] = scene.FocusEvent.Id };
        List<int> feeding = [];
        foreach (int stepIndex in Servers.SelectMany(node => _fields.ChangesOf(node, place.Root)).OrderDescending())
        {
            var step = _fields.Steps[stepIndex];
            if (step.Event > lastEvents.GetValueOrDefault(step.Node, -1))
                continue;
            feeding.Add(stepIndex);
            if (scene.Turns.At(stepIndex).Sending(scene.Index) is { } sending)
                lastEvents[sending.Node] = Math.Max(sending.Id, lastEvents.GetValueOrDefault(sending.Node));
        }

        feeding.Reverse();
        return feeding;
    }
}
