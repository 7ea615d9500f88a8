using Spectre.Console;
using Spectre.Console.Rendering;

namespace Labs.Grader.Terminal;

/// <summary>Shows Spectre's estimate of the remaining time beside a progress bar, but only after a warm-up.</summary>
/// <remarks>The first steps of the work also start processes and compile code, so an estimate based on them alone would be far too
/// high.</remarks>
internal sealed class TimeLeftColumn : ProgressColumn
{
    private const int PercentMin = 25;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    private readonly RemainingTimeColumn _estimate = new();

    /// <inheritdoc/>
    public override IRenderable Render(RenderOptions options, ProgressTask task, TimeSpan deltaTime)
    {
        bool isWarm = task.Percentage >= PercentMin || task.ElapsedTime >= WarmUp;
        return isWarm ? _estimate.Render(options, task, deltaTime) : Text.Empty;
    }

    /// <inheritdoc/>
    public override int? GetColumnWidth(RenderOptions options) => _estimate.GetColumnWidth(options);
}
