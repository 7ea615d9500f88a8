using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Tells a lab's exceptions from a submission's. The lab's calls of the clerk and its given code run on nodes, too.</summary>
internal static class LabErrors
{
    /// <summary>Whether the lab's code or the comparison of results has thrown an exception, without a call by the submission.</summary>
    /// <param name="error">The exception, which has escaped from a node.</param>
    /// <param name="lab">The assemblies of the suite and the contract.</param>
    public static bool Has(Exception error, params Assembly[] lab)
    {
        var types = new StackTrace(error).GetFrames().Select(frame => frame.GetMethod()?.DeclaringType).OfType<Type>().ToList();
        if (types.Exists(type => TypeOrigin.IsSubmission(type.Assembly)))
            return false;
        // An exception that begins at an await was put into the task by whoever returned it.
        var origin = types.Find(type => !TypeOrigin.IsLibrary(type) || type == typeof(TaskAwaiter));
        bool isComparison = origin == typeof(ContentText) || origin == typeof(ActualContentText);
        return origin is not null && (lab.Contains(origin.Assembly) || isComparison);
    }
}
