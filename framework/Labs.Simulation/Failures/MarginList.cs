namespace Labs.Simulation;

/// <summary>Keeps, for each limit of a scenario, the measurement that came closest to it in one run, such as the longest wait for a
/// leader.</summary>
internal sealed class MarginList
{
    private readonly List<Margin> _margins = [];

    public void Add(Margin margin)
    {
        int index = _margins.FindIndex(other => IsSameLimit(other, margin));
        if (index < 0)
            _margins.Add(margin);
        else if (_margins[index].Used < margin.Used)
            _margins[index] = margin;
    }

    /// <summary>Returns the margins, in the order in which their limits were first used.</summary>
    public IReadOnlyList<Margin> ToList() => [.. _margins];

    // Compares everything except Used, so limits with the same name but different values are kept apart.
    private static bool IsSameLimit(Margin one, Margin other) => one with { Used = 0 } == other with { Used = 0 };
}
