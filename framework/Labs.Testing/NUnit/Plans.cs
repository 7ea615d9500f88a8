namespace Labs.Testing;

/// <summary>A placeholder class and method for the tests that have no method of their own, because NUnit requires both for every
/// test.</summary>
/// <remarks>Examples are saved <i>plans</i> (files with the steps of one trial) and generated scenarios. These tests all share
/// <see cref="Run"/>, and are told apart by their names.</remarks>
internal sealed class Plans
{
    /// <summary>Never called: <see cref="ScenarioAttribute"/> makes NUnit run the scenario's trials instead.</summary>
    [Scenario(Part = "")]
    public static void Run() => throw new NotSupportedException();
}
