using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Puts the tests of a suite in the order of the handout, and afterwards prints the results and what to do. The build adds it to
/// each suite's assembly.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StartHereAttribute : TestActionAttribute, IApplyToTest
{
    /// <inheritdoc/>
    public override ActionTargets Targets => ActionTargets.Suite;

    /// <summary>Arranges the tests that NUnit has found.</summary>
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
