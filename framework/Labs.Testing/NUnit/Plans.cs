namespace Labs.Testing;

/// <summary>Stands for saved plans in NUnit, which needs a class and a method for each test.</summary>
internal sealed class Plans
{
    /// <summary>Is never called, because the attribute replaces the call with the plan's trial.</summary>
    [Scenario(Part = "")]
    public static void Run() => throw new NotSupportedException();
}
