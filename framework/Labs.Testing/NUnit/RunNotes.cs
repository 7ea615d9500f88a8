using NUnit.Framework;

namespace Labs.Testing;

/// <summary>The place for notes about a run of <c>dotnet test</c>, which must be visible, but are not warnings.</summary>
internal static class RunNotes
{
    /// <summary>The stream that the runner shows as plain text.</summary>
    /// <remarks>Editors and the terminal logger show the error stream as warnings. The console logger, which the SDK uses for redirected
    /// output, shows it as plain text, and hides the other streams.</remarks>
    public static TextWriter Writer => HasConsoleLogger ? TestContext.Error : TestContext.Progress;

    /// <summary>Whether notes are shown after the failures. The terminal logger shows them before.</summary>
    /// <remarks><c>dotnet test</c> sets this variable whenever it doesn't use the terminal logger.</remarks>
    public static bool HasConsoleLogger => Environment.GetEnvironmentVariable("MSBUILDENSURESTDOUTFORTASKPROCESSES") == "1";
}
