using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Decides whether an exception on a node is the lab's fault, so that a student is not blamed for a bug in the tests.</summary>
/// <remarks>Nodes mostly run the submission, but they also run code of the lab: the lambdas that call the student's client, and any
/// programs that the lab provides. Only the stack trace tells them apart.</remarks>
internal static class LabErrors
{
    /// <summary>Whether the exception was thrown by the lab's code or by the comparison of results, and the submission was not on the
    /// stack.</summary>
    /// <param name="error">An exception that has escaped from a node.</param>
    /// <param name="lab">The assemblies of the lab's test suite and of the interfaces that the student implements.</param>
    public static bool IsLabBug(Exception error, params Assembly[] lab)
    {
        var frameTypes = new StackTrace(error).GetFrames().Select(frame => frame.GetMethod()?.DeclaringType).OfType<Type>().ToList();
        if (frameTypes.Exists(type => TypeOrigin.IsSubmission(type.Assembly)))
            return false;
        // Find the innermost frame outside the .NET libraries, but stop at TaskAwaiter too. A trace that starts at an await means that
        // someone, perhaps the submission, returned a faulted task, so the lab's code that awaited the task is not to blame.
        var thrower = frameTypes.Find(type => !TypeOrigin.IsLibrary(type) || type == typeof(TaskAwaiter));
        // Results are compared as text, and these two classes write that text.
        bool isComparison = thrower == typeof(ContentText) || thrower == typeof(RuntimeContentText);
        return thrower is not null && (lab.Contains(thrower.Assembly) || isComparison);
    }
}
