using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>The structure of a message type, checked against the rules of <see cref="IRequest{TReply}"/>.</summary>
/// <typeparam name="T">The record, or inside a record, the type of a member.</typeparam>
public abstract class Shape<T>
{
    private protected Shape()
    {
    }

    /// <summary>Describes the value for human readers, as in <c>RequestVote { Term = 3, CandidateId = 1 }</c>.</summary>
    /// <remarks>Never calls the value's own <c>ToString</c>. Long lists, texts and bytes are shortened, and so is a description of more
    /// than about 400 characters.</remarks>
    public void Describe(T value, StringBuilder text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var description = new Description(text);
        Describe(value, description);
        description.Finish();
    }

    internal abstract void Describe(T value, Description text);

    /// <summary>Writes the value as MessagePack.</summary>
    /// <param name="writer">The writer; the value is appended.</param>
    /// <exception cref="ContentException">The value can't be sent. The record around it adds the member's name.</exception>
    internal abstract void Write(ref ContentWriter writer, T value);

    /// <summary>Reads a value from MessagePack.</summary>
    /// <exception cref="ContentException">The bytes are MessagePack, but not such a value.</exception>
    internal abstract T Read(ref MessagePackReader reader);
}
