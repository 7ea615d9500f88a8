using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;

namespace Labs.Testing;

/// <content>Plugs scenarios into NUnit, so that <c>dotnet test</c> and editors discover and run them. NUnit sees each method with this
/// attribute as one test, but runs a <see cref="ScenarioCommand"/> instead of calling the method.</content>
public sealed partial class ScenarioAttribute : ITestBuilder, IWrapTestMethod, IApplyToTest, IImplyFixture
{
    /// <summary>Creates one NUnit test for all trials of the scenario, when NUnit discovers the method.</summary>
    /// <remarks>The test's category is the scenario's part of the lab, such as <c>A</c>, so that a filter can select a part.</remarks>
    public IEnumerable<TestMethod> BuildFrom(IMethodInfo method, Test? suite)
    {
        var test = new TestMethod(method, suite);
        test.Properties.Add(PropertyNames.Category, Part);
        int position = HandoutOrder.PositionOf(method.MethodInfo);
        // Here "suite" is NUnit's fixture for the method's class. The fixture takes the position of its earliest scenario.
        if (suite is not null && (suite.Properties.Get(PropertyNames.Order) is not int earliest || earliest > position))
            suite.Properties.Set(PropertyNames.Order, position);
        return [test];
    }

    /// <summary>Orders the test by its position in <c>lab.json</c>, because NUnit would otherwise sort the tests by name.</summary>
    public void ApplyToTest(Test test)
    {
        ArgumentNullException.ThrowIfNull(test);
        if (test.Method is { } method)
            test.Properties.Set(PropertyNames.Order, HandoutOrder.PositionOf(method.MethodInfo));
    }

    /// <summary>Discards NUnit's command, which would call the method directly, in favor of a command that runs the trials.</summary>
    public TestCommand Wrap(TestCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new ScenarioCommand(command.Test);
    }
}
