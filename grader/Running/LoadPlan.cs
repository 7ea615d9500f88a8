using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The load to put on a service.</summary>
/// <param name="Duration">The duration of the load.</param>
/// <param name="Faults">The kinds of faults to inject; empty for none.</param>
/// <param name="History">The file for the history; null to keep it only if it shows an error.</param>
/// <param name="Gets">The percentage of gets; null for about half.</param>
internal sealed record LoadPlan(TimeSpan Duration, IReadOnlyList<FaultKind> Faults, UserPath? History, int? Gets = null);
