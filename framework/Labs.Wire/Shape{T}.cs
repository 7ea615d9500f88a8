using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>The serializer for one type: writes its values as MessagePack, reads them back, and describes them for traces.</summary>
/// <remarks>Shapes nest like the types themselves: the shape of a record or a collection delegates to the shapes of its members or items.
/// Get a shape from <c>Shape.Of</c>, which first checks the type against the rules in <see cref="IRequest{TReply}"/>. Shapes are cached and
/// shared by all threads, so they must not keep state about a value.</remarks>
/// <typeparam name="T">The type of a message or a saved state, or of any part of it.</typeparam>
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
        var description = new DescriptionBuilder(text);
        Describe(value, description);
        description.Finish();
    }

    /// <summary>Appends the value to a description that is being built, possibly as a part of a larger value.</summary>
    internal abstract void Describe(T value, DescriptionBuilder text);

    /// <summary>Appends the value as MessagePack, and adds its nominal size, which the labs limit, to the writer's total.</summary>
    /// <exception cref="ContentException">The value can't be sent. The record around it adds the member's name.</exception>
    internal abstract void Write(ref ContentWriter writer, T value);

    /// <summary>Reads a value from MessagePack.</summary>
    /// <exception cref="ContentException">The bytes are MessagePack, but not such a value.</exception>
    internal abstract T Read(ref MessagePackReader reader);
}
