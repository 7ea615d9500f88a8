using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The moves that begin and end each kind of <see cref="Stress"/>.</summary>
internal sealed class StressMoves(MoveContext context) : Moves(context)
{
    private const int LossesMax = 128;

    private static readonly Action Nothing = static () => { };

    /// <summary>Lists the nodes that a stress can hit now. A fault of a message hits its sender or its receiver.</summary>
    public List<SimulatedNode> VictimsOf(Stress stress)
    {
        if (stress.Fault == Harm.None)
            return [.. Calls.Clients.Select(client => client.Node).Where(node => node.IsUp && !node.IsPaused)];
        if (Harm.Messages.HasFlag(stress.Fault))
            return [.. Nodes.Where(node => node.IsUp)];
        return [.. Nodes.Where(node => !node.HasStopped && Faults.Allows(stress.Fault, node, Forever))];
    }

    /// <summary>Begins a stress, and returns the move that ends it.</summary>
    public Action Begin(Stress stress, SimulatedNode node)
    {
        if (stress.Fault == Harm.None)
            return BeginSize(stress, node);
        if (Harm.Messages.HasFlag(stress.Fault))
            return BeginAtMessages(stress, node);

        // The fault hits in the middle of a call, or else after it.
        Action? end = null;
        if (Dice.Chance(DeclaredOdds.StressDuringWork))
        {
            var strike = StrikeSoon(_ => end = BeginAtNode(stress, node));
            using var hooked = Hooks.OnPoint(strike.At);
            WorkAt(node);
        }

        return end ?? BeginAtNode(stress, node);
    }

    /// <summary>Draws a call, usually a write, that begins at a node if it can, and otherwise anywhere.</summary>
    public void WorkAt(SimulatedNode node) => Calls.Draw(CallerAt(node), isWrite: Dice.Chance(80));

    private NodeHandle? CallerAt(SimulatedNode node) =>
        Calls.Clients.FirstOrDefault(client => client.Node == node && node.IsUp && !node.IsPaused) ?? Calls.AnyReady();

    private Action BeginAtNode(Stress stress, SimulatedNode node)
    {
        switch (stress.Fault)
        {
            case Harm.Stop:
                RandomFaults.Stop(node);
                return Nothing;
            case Harm.Jump:
                int seconds = Dice.OneOf(1, 15, 3600, 3600, 3600);
                Faults.Jump(node, stress == Stress.JumpBack ? -seconds : seconds);
                return Nothing;
            case Harm.Drift:
                Faults.Drift(node, Dice.OneOf(-1, 1) * FaultOdds.DriftPercentMax);
                return () => Faults.Drift(node, 0);
            case Harm.Crash when !stress.IsLong && Dice.Chance(50):
                Restart(node);
                return Nothing;
            case Harm.Crash:
                Faults.Crash(node, LengthOf(stress));
                break;
            case Harm.Pause:
                Faults.Pause(node, LengthOf(stress));
                break;
            default:
                Cut(node, LengthOf(stress));
                break;
        }

        return () => Faults.Recover(node);
    }

    // A short stress ends by itself, even if its partner goes on.
    private TimeSpan LengthOf(Stress stress) => stress.IsLong ? Forever : AnyTime(Timeout / 4, Reaction);

    private void Cut(SimulatedNode node, TimeSpan time)
    {
        var peers = PeersOf(node);
        if (peers.Count == 0 || Dice.Chance(70))
        {
            Faults.CutOff(node, time);
            return;
        }

        var cut = Dice.OneOf(
            () => Faults.Separate([node], peers, time),
            () => Faults.Separate([node], Dice.SomeOf(peers), time),
            () => Faults.CutLink(node, Dice.Pick(peers), time));
        cut();
    }

    private Action BeginAtMessages(Stress stress, SimulatedNode node)
    {
        List<SearchMessage> hit = [];
        int count = stress == Stress.ManyLosses ? 1 : Dice.OneOf(1, 1, 2, 4);
        using var hooked = Hooks.OnMessage((message, _) =>
        {
            if (hit.Count < count && CanHit(stress.Fault, message, node) && Dice.Chance(60))
            {
                hit.Add(message);
                Disturb(stress);
            }
        });
        WorkAt(node);

        // Some solutions send only when a timer fires.
        if (hit.Count == 0)
            Time.Wait(Timeout);
        if (stress == Stress.ManyLosses)
            return Scale.Steps.AwaitLosses;
        return () => hit.FindAll(message => message.IsHeld).ForEach(Messages.Deliver);
    }

    private bool CanHit(Harm fault, SearchMessage message, SimulatedNode node)
    {
        if (fault == Harm.Duplicate && message.IsReply)
            return false;
        return (message.From == node || message.To == node) && Faults.Allows(fault, message.Caller);
    }

    private void Disturb(Stress stress)
    {
        if (stress == Stress.ManyLosses)
            Scale.Steps.Lose(Dice.Magnitude(Stress.Many, LossesMax));
        else if (stress.Fault == Harm.Lose)
            Messages.Lose();
        else if (stress.Fault == Harm.Hold)
            Messages.Hold(LengthOf(stress));
        else
            Messages.Duplicate(LengthOf(stress));
    }

    private Action BeginSize(Stress stress, SimulatedNode node)
    {
        if (stress == Stress.ManyRequests)
        {
            DrawManyRequests(CallerAt(node));
        }
        else if (stress == Stress.LongText)
        {
            bool isEachText = Dice.Chance(35);
            Scale.Steps.Lengthen(isEachText, Dice.Magnitude(Stress.LongLetters, LargeSteps.LettersMax / 4));
            WorkAt(node);
        }

        return Nothing;
    }

    // These are usual steps, and no more than any trial may have. So the trial gets no extra time, as it would for a repetition.
    private void DrawManyRequests(NodeHandle? client)
    {
        using var sameKey = Dice.Chance(50) ? Calls.FollowKey() : null;
        int count = Dice.Magnitude(Stress.Many + 2, DeclaredOdds.OperationsMax - 10);
        for (int i = 0; i < count && client is not null; i++)
        {
            Calls.Draw(client, isWrite: true);
            if (Calls.IsWaiting(client))
                Calls.Await(client, Reaction);

            // The other stress keeps this client from working.
            if (Calls.IsWaiting(client))
                return;
        }
    }
}
