namespace Labs.Grader.Classes;

/// <summary>What the check for plagiarism has found in the files of one lab.</summary>
/// <remarks>A lab may be graded together with the student's solution of an earlier lab. Each lab gets a comparison of its own, because a
/// large earlier lab would otherwise dilute the percentage of a copy of the later one.</remarks>
/// <param name="Lab">The lab's name.</param>
/// <param name="Notes">Sentences that say which work was compared, and with what.</param>
internal sealed record LabComparison(string Lab, PairList Pairs, IReadOnlyList<string> Notes);
