namespace Labs.Grader.Classes;

/// <summary>Says whose a file of a results folder is, and so what Labs may do with it.</summary>
internal enum FileRole
{
    /// <summary>The instructor writes it. Labs never loses a word of it, in whichever cell that word stands.</summary>
    Input,

    /// <summary>An output or a copy, which Labs writes and people open. If they have edited it, it is moved aside instead of being
    /// replaced or deleted, and the run says so. No score or source is ever taken from an edited one.</summary>
    Output,

    /// <summary>Only Labs has a reason to touch it. Whatever a later run depends on must be in a record, so that editing an output can't
    /// spoil it.</summary>
    Record,
}
