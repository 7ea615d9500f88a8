using System.Buffers.Binary;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks the frames that carry messages between the grader and its child processes.</summary>
public sealed class FrameStreamTests
{
    private static readonly byte[] Key = [.. Enumerable.Repeat((byte)7, FrameStream.KeyLength)];

    [Test]
    public void A_long_message_and_the_next_one_arrive_whole()
    {
        CompileReport[] sent = [new(Broken: new string('x', 1_000_000)), new(Refused: "no")];
        using var pipe = new MemoryStream();
        var frames = new FrameStream(pipe, Key, CompilerJson.Default);

        foreach (var report in sent) frames.Write(report);
        pipe.Position = 0;

        CompileReport?[] read = [frames.Read<CompileReport>(), frames.Read<CompileReport>(), frames.Read<CompileReport>()];
        Assert.That(read, Is.EqualTo(sent.Append(null)));
    }

    [TestCase(-1)]
    [TestCase((256 * 1024 * 1024) + 1)]
    public void A_length_outside_the_limit_is_refused(int length)
    {
        byte[] head = [.. Key, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(Key.Length), length);
        using var pipe = new MemoryStream(head);

        Assert.That(new FrameStream(pipe, Key, CompilerJson.Default).Read<CompileReport>, Throws.InstanceOf<InvalidDataException>());
    }
}
