using System.Diagnostics;
using System.Reflection;

namespace Labs.Testing;

/// <summary>Connects a suite to the debugger. The build adds a class that derives from it to each suite.</summary>
/// <remarks>A debugger skips the framework, whose source a student doesn't have. So it can stop only in code of the suite.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class DebugEntryAttribute : Attribute
{
    /// <summary>Whether a debugger is attached.</summary>
    public virtual bool IsAttached => Debugger.IsAttached;

    /// <summary>Runs the trial that was shown last, without NUnit, and prints its result. It is the suite's entry point.</summary>
    /// <param name="suite">The suite, or a student's own tests.</param>
    /// <returns>The exit status: 0 if the trial has passed, 1 if not, and 2 if it can't be run.</returns>
    public static int RunLast(Assembly suite, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(output);
        try
        {
            var tested = new TestedSuite(suite);
            var (loaded, place) = (tested.Load(weave: false), tested.Place);
            var last = place.Root is null ? null : new ShownTrials(place.Root).Last();
            if (last?.Lab != loaded.Lab.Name || loaded.Find(last.Scenario) is not { } scenario)
                throw new LabException($"The last trial shown doesn't belong to these tests; run {place.Command("watch", loaded.Lab.Name)} first.");
            var report = new DebugSession(place, loaded.Lab.Name, Of(suite), output).Run(scenario, place.Load(weave: false), seed: null);
            output.WriteLine(report?.ToString() ?? "The trial passes.");
            return report is null ? 0 : 1;
        }
        catch (Exception error) when (error is SubjectException or LabException)
        {
            output.WriteLine(error.Message);
            return 2;
        }
    }

    /// <summary>Stops the debugger, right before the code of the event that the student has chosen.</summary>
    /// <param name="comingUp">The event's number, node and time.</param>
    public abstract void StopBefore(string comingUp);

    internal static DebugEntryAttribute? Of(Assembly suite) => suite.GetCustomAttribute<DebugEntryAttribute>();
}
