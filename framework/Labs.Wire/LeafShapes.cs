using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using MessagePack;

namespace Labs.Wire;

/// <summary>The serializers (<see cref="Shape{T}"/>) for the simple values in a message, such as numbers, strings and bytes.</summary>
/// <remarks>
/// <para>Each class writes one type as MessagePack, reads it back, and describes it in readable text for traces. <see cref="ShapeBuilder"/>
/// picks the class for a type, and creates the generic ones by reflection.</para>
/// <para><see cref="ContentWriter.AddSize"/> returns the MessagePack writer. Its argument is not the number of bytes written, but a nominal
/// size that counts toward the labs' limits, such as 8 for a number of any width, or 4 plus the length for a string.</para>
/// <para>A change must keep the sizes, and also the bytes that FORMAT.md specifies. The hash of a message's bytes decides whether the
/// simulator loses or delays it, so different bytes would change the trial that a seed produces.</para>
/// </remarks>
internal static class LeafShapes
{
    internal sealed class Integer<T> : Shape<T>
        where T : struct, IBinaryInteger<T>, IMinMaxValue<T>
    {
        private static readonly bool IsSigned = T.IsNegative(T.MinValue);

        internal override void Write(ref ContentWriter writer, T value)
        {
            if (IsSigned)
                writer.AddSize(8).Write(long.CreateTruncating(value));
            else
                writer.AddSize(8).Write(ulong.CreateTruncating(value));
        }

        internal override T Read(ref MessagePackReader reader) =>
            IsSigned ? T.CreateChecked(reader.ReadInt64()) : T.CreateChecked(reader.ReadUInt64());

        internal override void Describe(T value, DescriptionBuilder text) =>
            text.Append(value.ToString(null, CultureInfo.InvariantCulture));
    }

    // MessagePack has no number that is as wide as Int128 or as exact as decimal, so such numbers are sent as strings of digits.
    internal sealed class Digits<T> : Shape<T>
        where T : struct, INumber<T>
    {
        internal override void Write(ref ContentWriter writer, T value) =>
            writer.AddSize(8).Write(value.ToString(null, CultureInfo.InvariantCulture));

        internal override T Read(ref MessagePackReader reader)
        {
            string? digits = reader.ReadString();
            // A ContentException holds only the reason. The decoder puts a phrase such as "These 9 bytes are not a Put:" before it.
            return T.TryParse(digits, NumberStyles.Number, CultureInfo.InvariantCulture, out var value)
                ? value
                : throw new ContentException($"'{digits}' is not {TypeName.WithArticle(typeof(T))}");
        }

        internal override void Describe(T value, DescriptionBuilder text) =>
            text.Append(value.ToString(null, CultureInfo.InvariantCulture));
    }

    // T is float or double.
    internal sealed class Real<T> : Shape<T>
        where T : struct, IFloatingPointIeee754<T>
    {
        internal override void Write(ref ContentWriter writer, T value)
        {
            // NaN has many bit patterns. Write the same pattern for all of them, so that equal values have equal bytes.
            double number = double.CreateTruncating(T.IsNaN(value) ? T.NaN : value);
            if (typeof(T) == typeof(float))
                writer.AddSize(8).Write((float)number);
            else
                writer.AddSize(8).Write(number);
        }

        internal override T Read(ref MessagePackReader reader) => T.CreateTruncating(reader.ReadDouble());

        internal override void Describe(T value, DescriptionBuilder text) =>
            text.Append(value.ToString(null, CultureInfo.InvariantCulture));
    }

    internal sealed class Boolean : Shape<bool>
    {
        internal override void Write(ref ContentWriter writer, bool value) => writer.AddSize(8).Write(value);

        internal override bool Read(ref MessagePackReader reader) => reader.ReadBoolean();

        internal override void Describe(bool value, DescriptionBuilder text) => text.Append(value ? "true" : "false");
    }

    internal sealed class Character : Shape<char>
    {
        internal override void Write(ref ContentWriter writer, char value) => writer.AddSize(8).Write(value);

        internal override char Read(ref MessagePackReader reader) => reader.ReadChar();

        internal override void Describe(char value, DescriptionBuilder text) => text.AppendCharacter(value);
    }

    internal sealed class Text : Shape<string?>
    {
        private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

        internal override void Write(ref ContentWriter writer, string? value)
        {
            if (value is null)
            {
                writer.AddSize(1).WriteNil();
                return;
            }

            int size = SizeInUtf8(value);
            ref var target = ref writer.AddSize(4 + size);
            target.WriteStringHeader(size);
            Encoding.UTF8.GetBytes(value, target.GetSpan(size));
            target.Advance(size);
        }

        internal override string? Read(ref MessagePackReader reader) => reader.ReadString();

        internal override void Describe(string? value, DescriptionBuilder text)
        {
            if (value is null)
                text.Append("null");
            else
                text.AppendText(value);
        }

        // Also refuses a lone surrogate. Encoding.UTF8 would silently replace it, and the receiver would get a different string. The
        // enclosing record puts the member's name before the error's text.
        private static int SizeInUtf8(string text)
        {
            try
            {
                return StrictUtf8.GetByteCount(text);
            }
            catch (EncoderFallbackException problem)
            {
                throw new ContentException(
                    $"contains a string that is not valid Unicode (half of a surrogate pair, U+{(int)text[problem.Index]:X4}, at {problem.Index}); " +
                    "send bytes as a byte[] instead.");
            }
        }
    }

    // An enum is sent as its underlying integer, whose type is TNumber.
    internal sealed class Enumeration<T, TNumber>(Shape<TNumber> number) : Shape<T>
        where T : struct, Enum
        where TNumber : struct
    {
        internal override void Write(ref ContentWriter writer, T value) => number.Write(ref writer, Unsafe.BitCast<T, TNumber>(value));

        internal override T Read(ref MessagePackReader reader) => Unsafe.BitCast<TNumber, T>(number.Read(ref reader));

        internal override void Describe(T value, DescriptionBuilder text) => text.Append(value.ToString());
    }

    internal sealed class Time : Shape<TimeSpan>
    {
        internal override void Write(ref ContentWriter writer, TimeSpan value) => writer.AddSize(8).Write(value.Ticks);

        internal override TimeSpan Read(ref MessagePackReader reader) => new(reader.ReadInt64());

        internal override void Describe(TimeSpan value, DescriptionBuilder text) => text.Append(Notation.Of(value));
    }

    internal sealed class Identifier : Shape<Guid>
    {
        internal override void Write(ref ContentWriter writer, Guid value)
        {
            ref var target = ref writer.AddSize(16);
            target.WriteBinHeader(16);
            // Big-endian puts the bytes in the same order as in the Guid's string form.
            value.TryWriteBytes(target.GetSpan(16), bigEndian: true, out int size);
            target.Advance(size);
        }

        internal override Guid Read(ref MessagePackReader reader)
        {
            byte[] bytes = reader.ReadBytes()?.ToArray() ?? [];
            return bytes.Length == 16 ? new Guid(bytes, bigEndian: true) : throw new ContentException($"a Guid has 16 bytes, not {bytes.Length}");
        }

        internal override void Describe(Guid value, DescriptionBuilder text) => text.Append(value.ToString());
    }

    // A byte[] or a List<byte> is not handled here, but by SequenceShape, which writes the same format.
    internal sealed class ReadOnlyBytes : Shape<ReadOnlyMemory<byte>>
    {
        internal override void Write(ref ContentWriter writer, ReadOnlyMemory<byte> value) =>
            writer.AddSize(4 + value.Length).Write(value.Span);

        internal override ReadOnlyMemory<byte> Read(ref MessagePackReader reader) => reader.ReadBytes()?.ToArray();

        internal override void Describe(ReadOnlyMemory<byte> value, DescriptionBuilder text) => text.AppendBytes(value.Span);
    }

    internal sealed class Bytes : Shape<Memory<byte>>
    {
        internal override void Write(ref ContentWriter writer, Memory<byte> value) => writer.AddSize(4 + value.Length).Write(value.Span);

        internal override Memory<byte> Read(ref MessagePackReader reader) => reader.ReadBytes()?.ToArray();

        internal override void Describe(Memory<byte> value, DescriptionBuilder text) => text.AppendBytes(value.Span);
    }

    internal sealed class Nullable<T>(Shape<T> inner) : Shape<T?>
        where T : struct
    {
        internal override void Write(ref ContentWriter writer, T? value)
        {
            if (value is { } present)
                inner.Write(ref writer, present);
            else
                writer.AddSize(1).WriteNil();
        }

        internal override T? Read(ref MessagePackReader reader) => reader.TryReadNil() ? null : inner.Read(ref reader);

        internal override void Describe(T? value, DescriptionBuilder text)
        {
            if (value is { } present)
                inner.Describe(present, text);
            else
                text.Append("null");
        }
    }
}
