using Labs.Checking;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>A specification against which a recorded history of client operations can be checked, such as a linearizable key/value
/// store.</summary>
/// <remarks>Each subclass connects one of the checkers in <c>Labs.Checking</c> to the command line: it parses the file, runs the checker,
/// and prints the verdict.</remarks>
internal abstract class HistoryModel(string name)
{
    /// <summary>The built-in models.</summary>
    public static IReadOnlyList<HistoryModel> All { get; } =
        [.. SequentialModel.All.Select(model => new LinearizableHistory(model)), new ListAppendHistory(), new SessionHistory()];

    /// <summary>The model's name on the command line.</summary>
    public string Name => name;

    /// <summary>Returns the model that a lab's service must satisfy.</summary>
    /// <remarks>A deployment tells how to run a lab's service. A <see cref="ServiceDeployment"/> belongs to a lab that declares its own
    /// operations and model. Any other deployment must use a built-in model.</remarks>
    public static HistoryModel Of(Deployment deployment) => deployment is ServiceDeployment declared
        ? new LinearizableHistory(declared.Model, declared)
        : All.First(history => history.Name == deployment.Model.Name);

    /// <summary>Checks a history, and prints the verdict with the evidence.</summary>
    /// <param name="html">The HTML file for a picture of the history; null for none.</param>
    /// <param name="timeLimit">The time after which a linearizability check gives up. The other checks need no limit.</param>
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

    /// <summary>Does the work of <see cref="Check"/>: parses the text, prints the verdict, and returns the exit status.</summary>
    /// <remarks>A model that can't draw a picture must throw an <see cref="InputException"/> if <paramref name="html"/> is set.</remarks>
    protected abstract int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context);
}
