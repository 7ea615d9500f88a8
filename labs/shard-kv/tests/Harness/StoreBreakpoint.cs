namespace Labs.ShardKvLab.Tests;

/// <summary>A place at which a controller waits: just before one of its calls to the store, or just after the reply.</summary>
internal sealed class StoreBreakpoint
{
    private static readonly TimeSpan Poll = 1.Milliseconds();

    private int _placesLeft;

    /// <summary>Whether the controller is waiting at the breakpoint.</summary>
    public bool IsHit { get; private set; }

    /// <summary>Sets the breakpoint. Place 1 is before the next call, place 2 is after its reply, and so on.</summary>
    public void Set(int place) => _placesLeft = place;

    /// <summary>Removes the breakpoint, and lets the controller go on.</summary>
    public void Clear()
    {
        _placesLeft = 0;
        IsHit = false;
    }

    /// <summary>Counts a place, and waits there if it has the breakpoint. It runs on the controller's node.</summary>
    public async Task PassAsync(INode node)
    {
        _placesLeft--;
        if (_placesLeft != 0)
            return;
        IsHit = true;
        while (IsHit)
            await node.Delay(Poll);
    }
}
