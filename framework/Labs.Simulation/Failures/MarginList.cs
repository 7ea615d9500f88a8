namespace Labs.Simulation;

/// <summary>Keeps the highest use of each limit in one run, such as the longest wait for a leader.</summary>
internal sealed class MarginList
{
    private readonly List<Margin> _margins = [];

    public void Add(Margin margin)
    {
        int known = _margins.FindIndex(other => IsSameLimit(other, margin));
        if (known < 0)
            _margins.Add(margin);
        else if (_margins[known].Used < margin.Used)
            _margins[known] = margin;
    }

    /// <summary>Returns the margins, in the order in which their limits were first used.</summary>
    public IReadOnlyList<Margin> ToList() => [.. _margins];

    private static bool IsSameLimit(Margin one, Margin other) => one with { Used = 0 } == other with { Used = 0 };
}
