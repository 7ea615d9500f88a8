namespace Labs.EventualLab.Tests;

/// <summary>Remembers the events in which a running server went back to an older put, so that a report can show the faulty merge.</summary>
/// <remarks><see cref="StoreHistory"/> notices an older put only when a later call returns it, often seconds after the merge. This class
/// sees only what a traced run shows of the servers' state, so no check may depend on it.</remarks>
internal sealed class Setbacks(World world)
{
    // A session stands for a server since its last restart; see StoreHistory.DirectSessionOf.
    private readonly Dictionary<(long Session, string Key), long> _stamps = [];
    private readonly List<Setback> _setbacks = [];

    /// <summary>Records the stamp that a server has for a key, right after an event of that server.</summary>
    public void Observe(Server server, string key, long stamp)
    {
        var place = (StoreHistory.DirectSessionOf(server), key);
        long before = _stamps.GetValueOrDefault(place);
        _stamps[place] = stamp;
        if (stamp >= before)
            return;
        string text = $"goes back from stamp {before} to {(stamp == 0 ? "nothing" : $"stamp {stamp}")} in {ShownState.NameOfKey(key)}";
        _setbacks.Add(new Setback(place, world.Now, server.Node.CurrentEvent, text));
    }

    /// <summary>Points the report at the setback that a call of <c>Find</c> has revealed; false if none was seen.</summary>
    /// <param name="call">The call that returned the older put.</param>
    /// <param name="after">When the server had the newer put. A setback at that very instant is the work of the scenario's own call, which
    /// the report shows anyway.</param>
    public bool TryCite(StoreCall call, TimeSpan after)
    {
        var last = _setbacks.FindLast(setback => setback.Place == (call.Session, call.Key) && setback.At > after && setback.At <= call.At);
        if (last is null)
            return false;
        call.Client.Node.Remark(last.At, last.Text, last.Event);
        call.Client.Node.Cite(last.Event);
        return true;
    }

    private sealed record Setback((long Session, string Key) Place, TimeSpan At, int Event, string Text);
}
