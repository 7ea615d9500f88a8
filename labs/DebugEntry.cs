// The build adds this file to each suite and to my-tests. A student's own code can't use a debugger's API or the console's writer.
#pragma warning disable RS0030

using System.Diagnostics;

[assembly: Labs.Debugging.SuiteEntry]

namespace Labs.Debugging;

file sealed class SuiteEntryAttribute : DebugEntryAttribute
{
    // The code of your event runs next; comingUp names its node and time.
    // Step into it (F11), or set your breakpoints now and continue (F5).
    public override void StopBefore(string comingUp) => Debugger.Break();

    [DebuggerNonUserCode]
    private static int Main() => RunLast(typeof(SuiteEntryAttribute).Assembly, Console.Out);
}
