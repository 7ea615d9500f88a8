using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds where a key/value service lost an append or applied it twice, by counting the copies of the appended text in each
/// server's stored value over time.</summary>
/// <remarks>
/// <para>A change that raises a server's count is a <i>gain</i>, and one that lowers it is a <i>loss</i>. A loss need not be the bug.
/// Suppose that servers A, B and C all store "[1][2]", and then:</para>
/// <list type="number">
/// <item>A bug resets B's value to "[1]".</item>
/// <item>B sends its value to C, which overwrites its own.</item>
/// <item>A is no longer a backup, and rightly clears its table.</item>
/// <item>C answers a read with "[1]", so "[2]" is missing.</item>
/// </list>
/// <para>A change has <i>fed the answer</i> if it happened on the answering server, or if later messages carried its effect into the value
/// there. A's loss hasn't, and C's loss is only a copy of B's. So <see cref="FindLoss"/> returns B's.</para>
/// <para>For a missing append, ask <see cref="FindLoss"/> first, and confirm the result with <see cref="ExplainsAnswer"/>. If no loss
/// explains the answer, the text never reached the value that was read, and <see cref="FindGap"/> shows who went on without it. A doubled
/// append needs only <see cref="FindDoubling"/>.</para>
/// <para>The report may blame the change that is found here, so a looser test can blame correct code. Check an edit with
/// <c>AppendFactTests</c>.</para>
/// </remarks>
/// <param name="place">The fields in which the servers store the key's value.</param>
/// <param name="answerer">The server that replied to the wrong read.</param>
internal sealed class AppendTrail(FailureScene scene, WrongAppend append, ValuePlace place, string answerer)
{
    private readonly FieldHistory _fields = scene.Fields;

    // The servers of the service that got the append. A scenario may run several services with the same keys.
    private List<string> Servers => field ??=
        [.. _fields.Nodes.Where(node => append.Groups.Contains(TracedEvents.GroupOf(node)) && !scene.Index.IsInClientGroup(node))];

    // The gains and losses on all servers, oldest first. ChangesOf stops at the wrong answer. Each change has two positions in time:
    // - StepIndex orders it among the other changes of fields (steps), on all nodes.
    // - Step.Event orders it among trace events. It is the ID of the first event after which the server has the new value, so a message
    //   whose send event has this ID or a higher one counts as sent with the new value in place.
    private List<CountChange> Changes => field ??=
        [.. Servers.SelectMany(node => place.ChangesOf(append.Text, node)).OrderBy(change => change.StepIndex)];

    // The steps that have changed the place and have fed the answer, oldest first.
    private List<int> FeedingSteps => field ??= FindFeedingSteps();

    // For each server, its last loss that it never made up for; oldest first. Reversing makes DistinctBy keep the last instead of the
    // first.
    private List<CountChange> LastingLosses => field ??=
        [.. Changes.Where(IsLastingLoss).Reverse().DistinctBy(loss => loss.Node).Reverse()];

    /// <summary>Returns the first step after which a server has more copies than clients have written; null if there is none.</summary>
    public CountChange? FindDoubling() =>
        Changes.Find(change => change.After > change.Before && change.After > append.Writes.TimesWritten(append.Text, change.Step.Event));

    /// <summary>Returns the gain that stored the copy which a later change loses or doubles: the same server's last gain before that
    /// change; null if there is none.</summary>
    public CountChange? GainBefore(CountChange later) =>
        Changes.FindLast(change => change.Node == later.Node && change.StepIndex < later.StepIndex && change.After > change.Before);

    /// <summary>Returns the first gain since the append began, which shows where the text entered the service; null if there is
    /// none.</summary>
    public CountChange? FindFirstGain() => Changes.Find(change => change.After > change.Before && change.Step.Event >= append.BeginEventId);

    /// <summary>Returns the most suspicious loss, even if it doesn't explain the answer; null if no server has lost the text for
    /// good.</summary>
    /// <remarks>The preferences are, in the order of the tuple:
    /// <list type="number">
    /// <item>A loss that has fed the answer.</item>
    /// <item>A loss in running code, over one at a restart.</item>
    /// <item>An overwritten value, over a cleared one. Correct code also clears values, as A does in the example above.</item>
    /// <item>The latest loss, because it removed the last copy.</item>
    /// </list>
    /// </remarks>
    public CountChange? FindLoss() => LastingLosses.Where(loss => !IsCopyOfLoss(loss))
        .MaxBy(loss => (HasFedAnswer(loss), !loss.Step.IsStart, place.HasContent(_fields.StateAfter(loss.StepIndex)), loss.StepIndex));

    /// <summary>Returns the answering server's own loss, even if it is only a copy of another server's; null if there is none.</summary>
    public CountChange? FindLossOfAnswerer() => LastingLosses.Find(loss => loss.Node == answerer);

    /// <summary>Whether a loss explains the answer.</summary>
    /// <remarks>The loss must have fed the answer, and must not come from a message of a newer leader that never had the append. Such a
    /// leader rightly overwrites the other servers' values.</remarks>
    public bool ExplainsAnswer(CountChange loss)
    {
        // The input is what made the code run that lost the text. If it is a message, Peer is the sender.
        var input = scene.Turns.OfStep(loss.StepIndex).Input;
        // A server that doesn't lead has the start ID 0, so any current leader counts as newer than it.
        bool isOverwrittenByLeader = input?.Peer is { } sender && !HasHeld(sender)
            && LeadershipStartId(sender, input) > LeadershipStartId(loss.Node, input);
        return HasFedAnswer(loss) && !isOverwrittenByLeader;
    }

    /// <summary>Returns the first step in which a server stored a later append without ever having had this one, and so left a gap in the
    /// value. Only steps that have fed the answer count. Returns null if there is none.</summary>
    public CountChange? FindGap(string laterText) => Servers.Where(node => !HasHeld(node))
        .SelectMany(node => place.ChangesOf(laterText, node))
        .Where(gain =>
            gain.After > gain.Before && HasFedAnswer(gain) && !place.IsPartlyUnknown(append.Text, _fields.StateAfter(gain.StepIndex)))
        .MinBy(gain => gain.StepIndex);

    /// <summary>Whether a node has gained or lost the text between the append's start and the wrong answer, and so has held it.</summary>
    public bool HasHeld(string node) => Changes.Exists(change => change.Node == node && change.Step.Event >= append.BeginEventId);

    private bool HasFedAnswer(CountChange change) => FeedingSteps.Contains(change.StepIndex);

    // Returns the ID of the event at which a node became leader, if it still leads just before the given event; otherwise 0. Walks back
    // through the node's changes of status for as long as it leads.
    private int LeadershipStartId(string node, TraceEvent happened) => scene.Index.ConditionsOf(node)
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
        && LastingLosses.Exists(earlier =>
            earlier.Node == sending.Node && earlier.StepIndex < loss.StepIndex && earlier.Step.Event <= sending.Id);

    // Walks back in time from the wrong reply (FocusEvent), and keeps for each server the last event that can have influenced that reply. A
    // change of the value up to that event has fed the answer. If a message caused the change, the sender becomes influential up to its
    // send event. In the example above, C's overwrite brings in B's changes up to B's message, and nothing brings in A's clearing.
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
