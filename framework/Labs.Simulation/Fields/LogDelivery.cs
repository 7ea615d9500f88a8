namespace Labs.Simulation;

/// <summary>The call in which the suite passes one entry or snapshot of a replicated log to the student's code.</summary>
/// <remarks>A server may get many entries in one turn. The recorder labels each step with its delivery, so that a report doesn't show one
/// entry's changes beside another entry's call. The suite doesn't say when the call returns, so a delivery lasts until the next one, or
/// until the turn ends.</remarks>
/// <param name="origin">The number of the note about the entry's proposal or the snapshot's arrival; 0 if there is none.</param>
internal sealed class LogDelivery(int origin)
{
    public int Origin => origin;

    /// <summary>The student's method that gets the entry; null until that method begins.</summary>
    public string? Method { get; set; }

    /// <summary>The numbers of the events in which the current step has called the suite.</summary>
    public List<int> SuiteCalls { get; } = [];
}
