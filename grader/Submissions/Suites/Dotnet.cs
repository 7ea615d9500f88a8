using System.ComponentModel;
using System.Diagnostics;

namespace Labs.Grader.Submissions;

/// <summary>Runs commands of the .NET SDK.</summary>
internal static class Dotnet
{
    /// <summary>Runs a command to its end.</summary>
    /// <returns>What went wrong; null if the command has succeeded.</returns>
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
        // A process that stays for the next build would keep the pipes open.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["DOTNET_NOLOGO"] = "true";
        // MSBuild and the compiler end before the runtime's tuning pays off.
        foreach (string setting in (string[])["TieredPGO", "gcServer", "gcConcurrent", "EnableWriteXorExecute"])
            start.Environment[$"DOTNET_{setting}"] = "0";
        try
        {
            using var process = Process.Start(start)!;
            using var stop = cancel.Register(process.Kill);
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
