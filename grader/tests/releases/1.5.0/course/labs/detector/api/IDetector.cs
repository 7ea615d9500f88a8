namespace Labs.DetectorLab;

/// <summary>A failure detector. Its constructor takes the node.</summary>
public interface IDetector
{
    /// <summary>The servers that seem to have stopped.</summary>
    IReadOnlyCollection<int> Suspects { get; }
}
