using Spectre.Console;
using Spectre.Console.Rendering;

namespace Labs.Grader.Terminal;

/// <summary>The remaining time beside a progress bar. It stays empty until the estimate is useful.</summary>
/// <remarks>The first steps also start processes and compile code. So an estimate from them alone is far too high.</remarks>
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
