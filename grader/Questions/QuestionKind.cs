namespace Labs.Grader.Questions;

/// <summary>The kinds of quiz questions about a run of a student's code. Questions on a page are sorted in this order.</summary>
internal enum QuestionKind
{
    /// <summary>Asks what a server replies to a request, given everything that has happened to the server.</summary>
    Reply,

    /// <summary>Asks with what saved state a server restarts after a crash.</summary>
    Restart,

    /// <summary>Asks which results a get may return if the service is linearizable. Several options may be right.</summary>
    Read,

    /// <summary>Asks which of several one-line changes to the code has made a run fail.</summary>
    Change,

    /// <summary>Asks which fault must be removed from a failing run for the run to pass.</summary>
    Fault,
}
