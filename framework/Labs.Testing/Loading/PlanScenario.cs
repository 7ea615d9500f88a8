namespace Labs.Testing;

/// <summary>Turns a plan's file into a scenario, so that one particular run can be kept as a test.</summary>
/// <remarks>
/// <para>A <i>search</i> is a scenario that chooses its steps at random, and a <i>plan</i> lists the steps of one of its trials. The file
/// names its search. The new scenario runs the code of that search, but with the file's seed and steps.</para>
/// <para>A plan is either a student's own test, or <i>hidden</i>: an instructor's test, which gives points. People edit these files, so
/// each error must name the file.</para>
/// </remarks>
internal static class PlanScenario
{
    /// <summary>Creates the scenario of a plan.</summary>
    /// <param name="file">The plan's path and text. Hidden plans use the type <see cref="MyPlan"/>, too.</param>
    /// <param name="suite">The lab's tests, which include the plan's search.</param>
    /// <param name="hiddenEntry">For a hidden plan, its entry in <c>lab.json</c>; null for a student's plan.</param>
    /// <exception cref="LabException">The file is not a plan of one of the suite's searches.</exception>
    public static Scenario Create(MyPlan file, Suite suite, LabScenario? hiddenEntry)
    {
        bool isHidden = hiddenEntry is not null;
        var plan = Parse(file);

        // A step can name a message type of the solution from which the plan was saved. But a hidden plan must run on every student's
        // solution. ForAnySolution makes a type that the solution lacks stand for any request.
        if (isHidden)
            plan = plan.ForAnySolution();

        if (plan.Lab != suite.Lab.Name)
        {
            string folder = isHidden ? Lab.HiddenFolder : MyPlan.Folder;
            throw new LabException($"{file.Path} is a plan of {plan.Lab}; move it to labs/{plan.Lab}/{folder}.");
        }

        if (suite.Find(plan.Scenario) is not { IsSearch: true } search)
        {
            string searches = string.Join(", ", suite.Scenarios.Where(one => one.IsSearch).Select(one => one.Name));
            throw new LabException($"{file.Path}: {plan.Lab} has no search {plan.Scenario}; its searches are: {searches}.");
        }

        // The attempt is the run that the file describes: its seed, its number of servers and its steps.
        if (plan.Attempt.Servers > search.PlanServersMax)
            throw new LabException($"{file.Path}: {search.Name} has at most {search.PlanServersMax} servers; change the line 'servers'.");

        // Lines has the line number of each step, for messages about a wrong step.
        return search.ForSavedPlan(file, plan.Attempt, plan.Lines, hiddenEntry);
    }

    /// <summary>Parses a plan's file.</summary>
    /// <exception cref="LabException">The text is not a plan.</exception>
    public static PlanFile Parse(MyPlan file)
    {
        try
        {
            return PlanFile.Read(file.Text);
        }
        catch (FormatException error)
        {
            throw new LabException($"{file.Path}, {error.Message}");
        }
    }
}
