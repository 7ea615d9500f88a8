using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Hooks into NUnit for a whole test assembly: arranges the tests after discovery, and prints the summary after the last
/// test.</summary>
/// <remarks>The build adds this attribute to each suite's assembly. It is named after the summary's line "Start here", which tells the
/// student which failure to fix first.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StartHereAttribute : TestActionAttribute, IApplyToTest
{
    /// <inheritdoc/>
    public override ActionTargets Targets => ActionTargets.Suite;

    /// <summary>Puts the tests that NUnit has found in the lab's order, and adds the tests that have no method.</summary>
    public void ApplyToTest(Test test)
    {
        if (test is TestAssembly { Assembly: { } assembly } tests)
            TestTree.Arrange(tests, assembly);
    }

    /// <inheritdoc/>
    public override void AfterTest(ITest test)
    {
        if (test is TestAssembly { Assembly: { } assembly })
            SuiteSession.End(assembly);
    }
}
