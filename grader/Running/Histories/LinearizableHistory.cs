using Labs.Checking;
using Labs.Grader.Terminal;

namespace Labs.Grader.Running;

/// <summary>Operations on single keys, which must be linearizable.</summary>
internal sealed class LinearizableHistory(SequentialModel model) : HistoryModel
{
    /// <inheritdoc/>
    public override string Name => model.Name;

    /// <inheritdoc/>
    protected override int Decide(HistoryText text, UserPath? html, TimeSpan timeLimit, CommandContext context)
    {
        var check = HistoryCheck.Run(text, model, timeLimit, context.Cancel);
        HistoryReport.Print(context.Output, check);
        if (html is not null) OutputFile.Write(html, new HistoryPicture(check).Draw().Write);
        return check.Status;
    }
}
