namespace Labs.Simulation;

/// <summary>Counts down to a crash that a scenario planned for an exact point in a node's work, such as before its third save.</summary>
/// <remarks>The point is just before or after an <i>effect</i>: an action with consequences beyond the running code, such as a send or a
/// save. Effects take no virtual time, so a crash at a chosen time could not fall between two effects with no await between them.</remarks>
/// <param name="kind">The kind of effect to count; null to count all kinds.</param>
/// <param name="ordinal">Which of the node's future effects triggers the crash; 1 is the next.</param>
/// <param name="boundary">Whether the crash comes before or after that effect.</param>
internal sealed class PlannedCrash(EffectKind? kind, int ordinal, Boundary boundary)
{
    private int _effectsLeft = ordinal;

    /// <summary>Lets the scenario await the crash. The node completes it at any crash, even one before the planned point.</summary>
    public TaskCompletionSource Happened { get; } = new();

    /// <summary>Describes the moment of the crash, such as 'before its 3rd save, counted from now'.</summary>
    public static string Describe(EffectKind? kind, int ordinal, Boundary boundary)
    {
        var suffix = (ordinal % 100) is 11 or 12 or 13 ? "th" : (ordinal % 10) switch { 1 => "st", 2 => "nd", 3 => "rd", _ => "th" };
        var effect = kind?.ToString().ToLowerInvariant() ?? "effect";
        return $"{(boundary == Boundary.Before ? "before" : "after")} its {ordinal}{suffix} {effect}, counted from now";
    }

    /// <summary>Advances the countdown, and returns whether the crash is due now.</summary>
    /// <remarks>Call this both before and after each effect. Only the call before the effect counts it.</remarks>
    public bool CountDown(EffectKind effect, Boundary side)
    {
        if (kind is { } wanted && wanted != effect)
            return false;
        if (side == Boundary.Before)
            _effectsLeft--;
        return _effectsLeft == 0 && side == boundary;
    }
}
