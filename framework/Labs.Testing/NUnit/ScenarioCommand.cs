using System.Collections.Concurrent;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;

namespace Labs.Testing;

/// <summary>The command that NUnit executes for a scenario's test. It hands the scenario to the assembly's <see cref="SuiteSession"/>,
/// which runs the trials and sets the test's result.</summary>
internal sealed class ScenarioCommand(Test test) : TestCommand(test)
{
    // If the session can't be created, for example because a setting is invalid, every test gets the same exception object. Only the first
    // test fails with it, and the others are skipped, so that the message appears once.
    private static readonly ConcurrentDictionary<Exception, bool> ReportedErrors = new();

    public override TestResult Execute(TestExecutionContext context)
    {
        var result = context.CurrentResult;
        var method = Test.Method!.MethodInfo;
        ITest root = Test;
        while (root.Parent is { } parent)
            root = parent;
        try
        {
            // All tests without a method of their own, such as generated scenarios, share a placeholder method in the framework's class
            // Plans. For those tests, only the root of the test tree has the suite's assembly, and only the test has the scenario's name.
            SuiteSession.Of((root as TestAssembly)?.Assembly ?? method.DeclaringType!.Assembly)
                .Run(method.DeclaringType == typeof(Plans) ? Test.Name : method.Name, result);
        }
        catch (Exception error) when (error is SubjectException or LabException or FormatException)
        {
            // These stand for an unusable submission, a lab that is set up wrongly, and an invalid setting.
            bool isNew = ReportedErrors.TryAdd(error, true);
            if (isNew)
                result.SetResult(ResultState.Failure, error.Message);
            else
                result.SetResult(ResultState.Ignored, "Not run; see the failed test.");
        }

        return result;
    }
}
