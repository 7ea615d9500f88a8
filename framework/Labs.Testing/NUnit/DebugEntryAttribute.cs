using System.Diagnostics;
using System.Reflection;

namespace Labs.Testing;

/// <summary>Lets a student debug a trial, by providing a test assembly with a <c>Main</c> method and with a place where the debugger can
/// break.</summary>
/// <remarks>Students don't have the framework's source, so their debugger skips its code, and can stop only in the test assembly. The build
/// therefore compiles <c>labs/DebugEntry.cs</c> into each test assembly. That file derives from this attribute, and applies it to the
/// assembly, which is how the framework finds <see cref="StopBefore"/>.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class DebugEntryAttribute : Attribute
{
    /// <summary>Whether a debugger is attached.</summary>
    public virtual bool IsAttached => Debugger.IsAttached;

    /// <summary>Reruns, without NUnit, the trial that a failure report has shown most recently, and prints its result.</summary>
    /// <remarks>This is the body of the test assembly's <c>Main</c>.</remarks>
    /// <param name="suite">The test assembly: either a lab's suite, or a student's own tests.</param>
    /// <returns>The exit status: 0 if the trial passed, 1 if it didn't, and 2 if it can't be run.</returns>
    public static int RunLast(Assembly suite, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(output);
        try
        {
            // A debugger needs the code as it was compiled, so neither the tests nor the submission is instrumented (woven).
            var loader = new TestedSuite(suite);
            var (loadedSuite, location) = (loader.Load(weave: false), loader.Place);
            // Reports save their trials in the student's repository. Root is null if the tests are not in a repository.
            var last = location.Root is null ? null : new ShownTrialStore(location.Root).Last();
            if (last?.Lab != loadedSuite.Lab.Name || loadedSuite.Find(last.Scenario) is not { } scenario)
                throw new LabException($"The last trial shown doesn't belong to these tests; run {location.LabsCommand("watch", loadedSuite.Lab.Name)} first.");
            // Without a seed, the session runs the saved trial. It returns null if that trial passes.
            var report = new DebugSession(location, loadedSuite.Lab.Name, Of(suite), output)
                .Run(scenario, location.LoadSubmission(loadedSuite.Lab, weave: false), seed: null);
            output.WriteLine(report?.ToString() ?? "The trial passes.");
            return report is null ? 0 : 1;
        }
        catch (Exception error) when (error is SubjectException or LabException)
        {
            output.WriteLine(error.Message);
            return 2;
        }
    }

    /// <summary>Breaks into the debugger, just before the code of the simulation event that the student has chosen.</summary>
    /// <param name="comingUp">The event's number, node and time, for the student to read in the debugger.</param>
    public abstract void StopBefore(string comingUp);

    internal static DebugEntryAttribute? Of(Assembly suite) => suite.GetCustomAttribute<DebugEntryAttribute>();
}
