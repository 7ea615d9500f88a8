using System.ComponentModel;
using System.Diagnostics;

namespace Labs.Grader.Submissions;

/// <summary>Runs commands of the .NET SDK, such as <c>dotnet build</c>, in a child process.</summary>
internal static class Dotnet
{
    /// <summary>Runs <c>dotnet</c> in the given working folder, and waits for it to exit.</summary>
    /// <returns>Null on success. Otherwise the command's output, or the reason why it could not be started.</returns>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public static string? Run(string folder, string[] arguments, CancellationToken cancel = default)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        // By default, MSBuild leaves worker processes running for the next build. They would keep the output pipes open, and so block the
        // reads below.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["DOTNET_NOLOGO"] = "true";
        // MSBuild and the compiler are short-lived here, so turn off runtime features that cost more than they gain in a short run.
        foreach (string setting in (string[])["TieredPGO", "gcServer", "gcConcurrent", "EnableWriteXorExecute"])
            start.Environment[$"DOTNET_{setting}"] = "0";
        try
        {
            using var process = Process.Start(start)!;
            using var stop = cancel.Register(process.Kill);
            // Read both pipes at the same time, or the child could block on a full one.
            var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
            string output = process.StandardOutput.ReadToEnd();
            process.WaitForExit();
            cancel.ThrowIfCancellationRequested();
            return process.ExitCode == 0 ? null : (error.Result + output).Trim();
        }
        catch (Win32Exception error)
        {
            return $"dotnet can't be started ({error.Message})";
        }
    }
}
