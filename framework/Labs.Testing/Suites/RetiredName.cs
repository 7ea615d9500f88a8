namespace Labs.Testing;

/// <summary>A name that a scenario had in an old release of Labs, whose trials differed from the current ones.</summary>
/// <remarks>The name still selects the scenario. But there are no old trials to preserve, so unlike <see cref="LabScenario.FormerNames"/>,
/// it doesn't affect the seeds.</remarks>
/// <param name="Release">The release that used the name, such as <c>1.0.0</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RetiredName(string Name, string Release);
