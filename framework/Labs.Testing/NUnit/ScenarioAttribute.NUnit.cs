using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;

namespace Labs.Testing;

/// <content>Makes a scenario a test of NUnit.</content>
public sealed partial class ScenarioAttribute : ITestBuilder, IWrapTestMethod, IApplyToTest, IImplyFixture
{
    /// <summary>Creates NUnit's test, which is a single one for all trials.</summary>
    public IEnumerable<TestMethod> BuildFrom(IMethodInfo method, Test? suite)
    {
        var test = new TestMethod(method, suite);
        test.Properties.Add(PropertyNames.Category, Part);
        int place = HandoutOrder.Of(method.MethodInfo);
        if (suite is not null && (suite.Properties.Get(PropertyNames.Order) is not int first || first > place))
            suite.Properties.Set(PropertyNames.Order, place);
        return [test];
    }

    /// <summary>Gives the test the order of the handout, because NUnit would sort it by name.</summary>
    public void ApplyToTest(Test test)
    {
        ArgumentNullException.ThrowIfNull(test);
        if (test.Method is { } method)
            test.Properties.Set(PropertyNames.Order, HandoutOrder.Of(method.MethodInfo));
    }

    /// <summary>Replaces NUnit's call of the method with the trials.</summary>
    public TestCommand Wrap(TestCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new ScenarioCommand(command.Test);
    }
}
