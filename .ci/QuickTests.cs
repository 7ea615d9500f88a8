// Tasks for Directory.Solution.targets. MSBuild compiles this file itself, for .NET Standard 2.0.
using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Xml.Linq;
using Microsoft.Build.Framework;
using Microsoft.Build.Utilities;

/// <summary>Runs several test assemblies at once, says now and then that they still run, and ends with one total.</summary>
/// <remarks>It prints on the console itself, because a quiet build shows no messages.</remarks>
public sealed class QuickTests : Task, ICancelableTask
{
    private const int MinuteInMilliseconds = 60_000;

    private Process _runner;

    /// <summary>A line to print first.</summary>
    public string Title { get; set; } = "";

    /// <summary>The test assemblies. Without any, the task only prints its title.</summary>
    public string[] Assemblies { get; set; } = new string[0];

    /// <summary>The program <c>dotnet</c>.</summary>
    public string Host { get; set; }

    /// <summary>The file <c>vstest.console.dll</c>.</summary>
    public string Runner { get; set; }

    /// <summary>The file with the run's settings.</summary>
    public string Settings { get; set; }

    /// <summary>The settings after <c>--</c> on the command line.</summary>
    public string[] MoreSettings { get; set; } = new string[0];

    /// <summary>The folder for the results.</summary>
    public string Results { get; set; }

    private string ResultFile => Path.Combine(Results, "quick.trx");

    /// <inheritdoc/>
    public override bool Execute()
    {
        Console.WriteLine(Title);
        if (Assemblies.Length == 0) return true;
        if (Directory.Exists(Results)) Directory.Delete(Results, recursive: true);
        _runner = Process.Start(new ProcessStartInfo(Host, Arguments()) { UseShellExecute = false });
        for (int minutes = 1; !_runner.WaitForExit(MinuteInMilliseconds); minutes++)
            Console.WriteLine($"... still running after {minutes} min");
        Console.WriteLine();
        Console.WriteLine(Total(_runner.ExitCode == 0));
        // The runner has printed the failures.
        BuildEngine7.AllowFailureWithoutError = true;
        return _runner.ExitCode == 0;
    }

    /// <inheritdoc/>
    public void Cancel()
    {
        if (_runner != null && !_runner.HasExited) _runner.Kill();
    }

    private string Arguments()
    {
        var line = new CommandLineBuilder();
        line.AppendSwitch("exec");
        line.AppendFileNamesIfNotNull(Assemblies.Prepend(Runner).ToArray(), " ");
        line.AppendSwitchIfNotNull("--settings:", Settings);
        line.AppendSwitchIfNotNull("--resultsDirectory:", Results);
        line.AppendSwitchIfNotNull("--logger:", $"trx;LogFileName={Path.GetFileName(ResultFile)}");
        line.AppendSwitchIfNotNull("--logger:", "console;verbosity=minimal");
        line.AppendSwitch("--nologo");
        if (MoreSettings.Length > 0) line.AppendSwitchIfNotNull("-- ", MoreSettings, " ");
        return line.ToString();
    }

    private string Total(bool hasPassed)
    {
        if (!File.Exists(ResultFile)) return "Total: the tests did not run to their end.";
        var counters = XDocument.Load(ResultFile).Descendants().First(element => element.Name.LocalName == "Counters");
        int passed = (int)counters.Attribute("passed"), failed = (int)counters.Attribute("failed");
        int skipped = (int)counters.Attribute("total") - passed - failed;
        string total = $"Total: {passed:N0} passed, {failed:N0} failed, {skipped:N0} skipped";
        return hasPassed || failed > 0 ? $"{total}." : $"{total}; but the tests did not run to their end.";
    }
}
