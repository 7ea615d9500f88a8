namespace Labs.Testing;

/// <summary>A way to generate the main part of a trial's random steps. <see cref="PlanGenerator"/> picks one strategy for each
/// trial.</summary>
/// <remarks>An instance serves a single trial, and owns its rates and counters. The <i>dense</i> strategies inject faults all the time, to
/// find bugs that need three or more faults at the right moments. Each trial picks its own rates and leaves some kinds of fault out (swarm
/// testing), because one kind of fault can hide the bug that another would expose.</remarks>
internal interface IStrategy
{
    /// <summary>Chooses the steps at random, and runs each as it is chosen.</summary>
    void Draw();
}
