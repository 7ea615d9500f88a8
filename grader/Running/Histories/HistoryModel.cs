using Labs.Checking;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>A model to check recorded histories against.</summary>
internal abstract class HistoryModel(string name)
{
    public static IReadOnlyList<HistoryModel> All { get; } =
        [.. SequentialModel.All.Select(model => new LinearizableHistory(model)), new ListAppendHistory(), new SessionHistory()];

    /// <summary>The model's name on the command line.</summary>
    public string Name => name;

    public static HistoryModel Of(Deployment deployment) => deployment is ServiceDeployment declared
        ? new LinearizableHistory(declared.Model, declared)
        : All.First(history => history.Name == deployment.Model.Name);

    /// <summary>Checks a history, and prints the verdict with the evidence.</summary>
    /// <param name="html">The HTML file for a picture of the history; null for none.</param>
    /// <param name="timeLimit">The time after which a search for a legal order gives up. The other checks ignore it.</param>
    /// <returns>The exit status for the verdict.</returns>
    /// <exception cref="InputException">The file has an invalid line.</exception>
    public int Check(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        try
        {
            return Decide(text, html, timeLimit, context);
        }
        catch (OutOfMemoryException)
        {
            throw new InputException($"{text.Path} has too many operations to fit in memory; {HistoryText.TooLargeFix}");
        }
    }

    /// <inheritdoc cref="Check"/>
    protected abstract int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context);
}
