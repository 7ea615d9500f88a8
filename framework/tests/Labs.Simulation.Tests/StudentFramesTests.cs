namespace Labs.Simulation.Tests;

/// <summary>Tests which lines of a stack trace belong to the submission.</summary>
public sealed class StudentFramesTests
{
    [TestCase("   at Labs.RaftLab.Raft.Vote(RequestVote request) in Raft.cs:line 40", true)]
    [TestCase("   at Program.<Main>$(String[] args)", true)]
    [TestCase("   at Labs.Simulation.Incarnation.Receive(Envelope envelope) in Incarnation.cs:line 44", false)]
    [TestCase("   at Labs.RaftLab.Tests.RaftCluster.Boot(INode node) in RaftCluster.cs:line 9", false)]
    [TestCase("   at System.Collections.Generic.List`1.get_Item(Int32 index)", false)]
    [TestCase("System.InvalidOperationException: at first", false)]
    public void Only_frames_of_the_submission_count_as_the_students(string line, bool isStudents) =>
        Assert.That(StudentFrames.IsStudentFrame(line), Is.EqualTo(isStudents));
}
