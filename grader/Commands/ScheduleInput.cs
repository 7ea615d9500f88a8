using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Loads the file given with <c>--schedule</c>.</summary>
/// <remarks>A <i>schedule</i> lists the faults and delays that a shrunk trial needs in order to fail. It makes sense only with the lab,
/// scenario and seed for which it was saved, so a command line that names others is refused.</remarks>
internal static class ScheduleInput
{
    /// <summary>Reads a schedule, and checks that it belongs to the requested trial.</summary>
    /// <param name="scenario">The expected scenario; null for any.</param>
    /// <param name="seed">The expected seed; null for any.</param>
    /// <exception cref="InputException">The file can't be read, is not a schedule, or belongs to another trial.</exception>
    public static ScheduleFile Read(UserPath path, ScenarioLoader scenarios, string? scenario, ulong? seed)
    {
        var file = InputException.WrapFormatErrors($"{path}, ", () => ScheduleFile.Read(InputFile.ReadText(path)));
        Check("lab", file.Lab, scenarios.Lab);
        // Compare the current names, because the file or the user may use a former name of the scenario.
        Check("scenario", scenarios.Find(file.Scenario).Name, scenarios.Find(scenario ?? file.Scenario).Name);
        Check("seed", Seeds.Format(file.Attempt.Seed), Seeds.Format(seed ?? file.Attempt.Seed));
        return file;

        void Check(string what, string actual, string expected)
        {
            if (actual != expected) throw new InputException($"{path} is a schedule of {what} {actual}, not {expected}; remove the option, or give another schedule");
        }
    }
}
