using System.Collections.Concurrent;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;

namespace Labs.Testing;

/// <summary>Runs the trials of a scenario for NUnit, and reports one that did not pass.</summary>
internal sealed class ScenarioCommand(Test test) : TestCommand(test)
{
    // A session that can't be created throws the same exception for each test.
    private static readonly ConcurrentDictionary<Exception, bool> Reported = new();

    public override TestResult Execute(TestExecutionContext context)
    {
        var result = context.CurrentResult;
        var method = Test.Method!.MethodInfo;
        ITest root = Test;
        while (root.Parent is { } parent)
            root = parent;
        try
        {
            SuiteSession.Of((root as TestAssembly)?.Assembly ?? method.DeclaringType!.Assembly)
                .Run(method.DeclaringType == typeof(Plans) ? Test.Name : method.Name, result);
        }
        catch (Exception error) when (error is SubjectException or LabException or FormatException)
        {
            bool isNew = Reported.TryAdd(error, true);
            if (isNew)
                result.SetResult(ResultState.Failure, error.Message);
            else
                result.SetResult(ResultState.Ignored, "Not run; see the failed test.");
        }

        return result;
    }
}
