using NUnit.Framework;

namespace Labs.Testing;

/// <summary>Prints text that belongs to a whole run of <c>dotnet test</c>, such as its summary, so that it is visible with any
/// logger.</summary>
/// <remarks>The SDK uses its <i>terminal logger</i> in an interactive terminal, and its <i>console logger</i> if the output is redirected.
/// Editors have their own. Each treats NUnit's output streams differently, so this class detects the logger from environment
/// variables.</remarks>
internal static class TestRunOutput
{
    /// <summary>The stream that the current logger shows as plain text.</summary>
    /// <remarks>Editors and the terminal logger show the error stream as warnings, so they get the progress stream. The console logger
    /// shows the error stream as plain text, and hides the other streams.</remarks>
    public static TextWriter Writer => HasConsoleLogger ? TestContext.Error : TestContext.Progress;

    /// <summary>Whether the results only go to the console, as opposed to an editor's list of tests or a result file.</summary>
    public static bool IsOnlyPrinted => (HasConsoleLogger || HasTerminalLogger) && !HasFileLogger;

    /// <summary>Whether the terminal logger is in use. Messages must then be wrapped with <see cref="LoggerRows"/>.</summary>
    public static bool HasTerminalLogger => Environment.GetEnvironmentVariable("_MSBUILDTLENABLED") == "1";

    // Suites.targets sets this variable for an option such as `--logger trx`.
    private static bool HasFileLogger => Environment.GetEnvironmentVariable("_LABS_FILE_LOGGER") == "1";

    // `dotnet test` sets this variable whenever it doesn't use the terminal logger.
    private static bool HasConsoleLogger => Environment.GetEnvironmentVariable("MSBUILDENSURESTDOUTFORTASKPROCESSES") == "1";

    /// <summary>Writes a text that must still be on the screen when the run ends.</summary>
    /// <remarks>The terminal logger prints plain text at once, but holds failures and warnings back until the end. Failures would push
    /// plain text off the screen, so after a failure, the text is written as a warning.</remarks>
    public static void WriteLast(string text, bool hasFailures) => (hasFailures ? TestContext.Error : Writer).WriteLine($"\n{text}\n");
}
