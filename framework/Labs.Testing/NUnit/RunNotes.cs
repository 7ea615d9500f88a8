using NUnit.Framework;

namespace Labs.Testing;

/// <summary>The place for notes about a run of <c>dotnet test</c>, which must be visible with each logger.</summary>
internal static class RunNotes
{
    /// <summary>The stream that the runner shows as plain text.</summary>
    /// <remarks>Editors and the terminal logger show the error stream as warnings. The console logger, which the SDK uses for redirected
    /// output, shows it as plain text, and hides the other streams.</remarks>
    public static TextWriter Writer => HasConsoleLogger ? TestContext.Error : TestContext.Progress;

    /// <summary>Whether the results are only printed one below the other, and not listed by an editor or in a file.</summary>
    public static bool IsOnlyPrinted => (HasConsoleLogger || HasTerminalLogger) && !HasFileLogger;

    /// <summary>Whether messages must go through <see cref="LoggerRows"/>.</summary>
    public static bool HasTerminalLogger => Environment.GetEnvironmentVariable("_MSBUILDTLENABLED") == "1";

    // Suites.targets sets this variable for an option such as `--logger trx`.
    private static bool HasFileLogger => Environment.GetEnvironmentVariable("_LABS_FILE_LOGGER") == "1";

    // `dotnet test` sets this variable whenever it doesn't use the terminal logger.
    private static bool HasConsoleLogger => Environment.GetEnvironmentVariable("MSBUILDENSURESTDOUTFORTASKPROCESSES") == "1";

    /// <summary>Writes a text that must be on the last screen.</summary>
    /// <remarks>The terminal logger prints plain text at once, but keeps failures and warnings for the end. So after a failure, the text
    /// must be a warning.</remarks>
    public static void WriteLast(string text, bool hasFailures) => (hasFailures ? TestContext.Error : Writer).WriteLine($"\n{text}\n");
}
