using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the step in which a lost or duplicated append went wrong, by counting the copies of its text on each server.</summary>
/// <remarks>
/// <para>A <i>step</i> is one recorded change of a node's fields. A <i>gain</i> is a step that raises the number of copies in the
/// <i>place</i>, the fields that hold the key's value, and a <i>loss</i> is a step that lowers it. A <see cref="CountChange"/> has both
/// counts. Its <c>StepIndex</c> orders the steps of all nodes, and its <c>Step.Event</c> is the step's position among the trace's numbered
/// events. <c>Turns.OfStep</c> returns the <i>turn</i> that contains a step: all that the node did because of one input, such as a
/// message.</para>
/// <para>A loss need not be the bug. Servers copy values to each other, so the server that gave the wrong answer may only have received a
/// wrong value. Correct code also drops the text, as when a former backup clears its table. So a loss counts most if it has <i>fed the
/// answer</i>: it happened on the answering server, or on a server whose later messages changed the place there, directly or through other
/// servers.</para>
/// </remarks>
/// <param name="answerer">The server that replied to the wrong read.</param>
internal sealed class AppendTrail(FailureScene scene, WrongAppend append, ValuePlace place, string answerer)
{
    private readonly FieldHistory _fields = scene.Fields;

    // The servers of the service that got the append. A scenario may run several services with the same keys.
    private List<string> Servers => field ??=
        [.. _fields.Nodes.Where(node => append.Groups.Contains(TracedEvents.GroupOf(node)) && !scene.Index.IsInClientGroup(node))];

    // The gains and losses on all servers up to the wrong answer, oldest first.
    private List<CountChange> Changes => field ??=
        [.. Servers.SelectMany(node => place.ChangesOf(append.Text, node)).OrderBy(change => change.StepIndex)];

    // The steps that have changed the place and have fed the answer, oldest first.
    private List<int> FeedingSteps => field ??= FindFeedingSteps();

    // For each server, its last loss that it never made up for; oldest first.
    private List<CountChange> Losses => field ??= [.. Changes.Where(IsLastingLoss).Reverse().DistinctBy(loss => loss.Node).Reverse()];

    /// <summary>Returns the first step after which a server has more copies than clients have written; null if there is none.</summary>
    public CountChange? FindDoubling() =>
        Changes.Find(change => change.After > change.Before && change.After > append.Writes.TimesWritten(append.Text, change.Step.Event));

    /// <summary>Returns the same server's last gain before a change; null if there is none.</summary>
    public CountChange? GainBefore(CountChange later) =>
        Changes.FindLast(change => change.Node == later.Node && change.StepIndex < later.StepIndex && change.After > change.Before);

    /// <summary>Returns the first gain on any server since the append began; null if there is none.</summary>
    public CountChange? FindFirstGain() => Changes.Find(change => change.After > change.Before && change.Step.Event >= append.BeginEventId);

    /// <summary>Returns the loss that best explains the answer; null if no server has lost the text.</summary>
    /// <remarks>Losses that have fed the answer come first. Next, a loss in running code says more than one at a restart (<c>IsStart</c>),
    /// and an overwritten value more than a cleared one. Among equals the latest wins, because it removed the last copy.</remarks>
    public CountChange? FindLoss() => Losses.Where(loss => !IsCopyOfLoss(loss))
        .MaxBy(loss => (HasFedAnswer(loss), !loss.Step.IsStart, place.HasContent(_fields.StateAfter(loss.StepIndex)), loss.StepIndex));

    /// <summary>Returns the answering server's own loss; null if it has none.</summary>
    public CountChange? FindLossOfAnswerer() => Losses.Find(loss => loss.Node == answerer);

    /// <summary>Whether a loss explains the answer.</summary>
    /// <remarks>The loss must have fed the answer, and must not come from a message of a newer leader that never had the append. Such a
    /// leader rightly overwrites the other servers' values.</remarks>
    public bool ExplainsAnswer(CountChange loss)
    {
        var input = scene.Turns.OfStep(loss.StepIndex).Input;
        bool isOverwrittenByLeader = input?.Peer is { } sender && !HasHeld(sender)
            && LeadsSince(sender, input) > LeadsSince(loss.Node, input);
        return HasFedAnswer(loss) && !isOverwrittenByLeader;
    }

    /// <summary>Returns the first step in which a server stored a later append without ever having had this one, and so left a gap in the
    /// value. Only steps that have fed the answer count. Returns null if there is none.</summary>
    public CountChange? FindGap(string laterText) => Servers.Where(node => !HasHeld(node))
        .SelectMany(node => place.ChangesOf(laterText, node))
        .Where(gain =>
            gain.After > gain.Before && HasFedAnswer(gain) && !place.IsPartlyUnknown(append.Text, _fields.StateAfter(gain.StepIndex)))
        .MinBy(gain => gain.StepIndex);

    /// <summary>Whether a node has held the text at any time since the append began.</summary>
    public bool HasHeld(string node) => Changes.Exists(change => change.Node == node && change.Step.Event >= append.BeginEventId);

    private bool HasFedAnswer(CountChange change) => FeedingSteps.Contains(change.StepIndex);

    // Returns the number of the event at which a node became leader, if it still leads just before the given event; otherwise 0. So a newer
    // leader has a higher result. ConditionsOf lists each change of the node's status, such as its role, with the event (Since).
    private int LeadsSince(string node, TraceEvent happened) => scene.Index.ConditionsOf(node)
        .Where(condition => condition.Since.Id < happened.Id)
        .Reverse()
        .TakeWhile(condition => condition.Role == StateRole.Leads)
        .LastOrDefault()?.Since.Id ?? 0;

    // A lower count is a loss only if the place was recorded completely, because the recorder truncates large values. The loss is lasting
    // if the server never gets back to the earlier count.
    private bool IsLastingLoss(CountChange change) => change.After < change.Before && change.Step.Event >= append.BeginEventId
        && !place.IsPartlyUnknown(append.Text, _fields.StateAfter(change.StepIndex))
        && !Changes.Exists(later => later.Node == change.Node && later.StepIndex > change.StepIndex && later.After >= change.Before);

    // Whether the loss only came with a message from another server, which had already lost the text when it sent that message.
    private bool IsCopyOfLoss(CountChange loss) => scene.Turns.OfStep(loss.StepIndex).FindSendEvent(scene.Index) is { } sending
        && Losses.Exists(earlier => earlier.Node == sending.Node && earlier.StepIndex < loss.StepIndex && earlier.Step.Event <= sending.Id);

    // Goes back in time from the answer (FocusEvent), and keeps for each server the last event that can have influenced the answer. If a
    // message caused a feeding step, then the sender's changes of the place before it sent that message are feeding steps, too.
    private List<int> FindFeedingSteps()
    {
        Dictionary<string, int> lastInfluentialEvents = new() { [answerer] = scene.FocusEvent.Id };
        List<int> feeding = [];
        foreach (int stepIndex in Servers.SelectMany(node => _fields.StepsThatChange(node, place.Root)).OrderDescending())
        {
            var step = _fields.Steps[stepIndex];
            if (step.Event > lastInfluentialEvents.GetValueOrDefault(step.Node, -1))
                continue;
            feeding.Add(stepIndex);
            if (scene.Turns.OfStep(stepIndex).FindSendEvent(scene.Index) is { } sending)
                lastInfluentialEvents[sending.Node] = Math.Max(sending.Id, lastInfluentialEvents.GetValueOrDefault(sending.Node));
        }

        feeding.Reverse();
        return feeding;
    }
}
