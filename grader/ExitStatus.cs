namespace Labs.Grader;

/// <summary>The exit statuses of the <c>labs</c> command. Users' scripts depend on the numbers, so they must not change.</summary>
internal static class ExitStatus
{
    /// <summary>The submission has all points, the replayed trial passed, or the history is legal.</summary>
    public const int Passed = 0;

    /// <summary>The submission lost points, the replayed trial failed, or the history is illegal.</summary>
    public const int PointsLost = 1;

    /// <summary>The submission, an input file or the command line is wrong.</summary>
    public const int WrongInput = 2;

    /// <summary>The grader itself failed.</summary>
    public const int GraderFailed = 3;

    /// <summary>There is no verdict: for example, a check gave up, or a replay passed but may not be the run that once failed.</summary>
    /// <remarks>With <c>--detailed-status</c>, the grading of a class also uses this status for cases that the instructor must still
    /// decide.</remarks>
    public const int Undecided = 4;

    /// <summary>Ctrl-C ended the command: 128 plus the signal's number, as in shells.</summary>
    public const int Interrupted = 130;
}
