namespace Labs.Testing;

/// <summary>Stands for saved plans, generated scenarios and load errors in NUnit, which needs a class and a method for each test.</summary>
internal sealed class Plans
{
    /// <summary>Is never called, because the attribute replaces the call with the scenario's trials.</summary>
    [Scenario(Part = "")]
    public static void Run() => throw new NotSupportedException();
}
