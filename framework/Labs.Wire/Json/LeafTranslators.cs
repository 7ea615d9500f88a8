using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>Translates the simple values, such as numbers and strings, between MessagePack and the JSON of <c>LabCodec</c>.</summary>
/// <remarks>
/// <para>Each class overrides the hooks of <see cref="Translator"/>, which handles null if the type can be null. <c>Write</c> consumes one
/// MessagePack value and appends its JSON. <c>Read</c> converts the current JSON token to MessagePack, and must not advance to the next
/// token.</para>
/// <para>A dictionary's key may become a JSON property name, which must be a string, as in <c>{"7":true}</c>. So a key is written by
/// <c>ToName</c>, which must add quotes to a number. It is read by the usual <c>Read</c>: both <c>IsString</c> and <c>MayBeNumber</c> are
/// true for a property name.</para>
/// <para>FORMAT.md specifies the JSON of each type, and later releases must still read it. <see cref="TranslatorBuilder"/> chooses the
/// class for each type.</para>
/// </remarks>
internal static class LeafTranslators
{
    /// <summary>The base class for value types, whose subclasses only format and parse JSON.</summary>
    /// <remarks>The MessagePack is read and written by the type's <see cref="Shape{T}"/>, its serializer for messages.</remarks>
    internal abstract class OfValue<T>() : Translator(typeof(T))
        where T : struct
    {
        private readonly Shape<T> _shape = Shape.OfPart<T>();

        protected T ValueOf(ref MessagePackReader pack) => _shape.Read(ref pack);

        protected override void Write(ref MessagePackReader pack, JsonTarget json) => Format(ValueOf(ref pack), json);

        protected override void Read(ref JsonSource json, ref PackTarget pack) =>
            _shape.Write(ref pack.Content, Parse(in json) ?? throw json.WrongTokenError(Type));

        protected abstract void Format(T value, JsonTarget json);

        /// <summary>Parses the current token; returns null if it is not a valid value of the type.</summary>
        protected abstract T? Parse(in JsonSource json);
    }

    internal sealed class Boolean : OfValue<bool>
    {
        protected override void Format(bool value, JsonTarget json) => json.Append(value ? "true"u8 : "false"u8);

        protected override bool? Parse(in JsonSource json) =>
            json.Token is JsonTokenType.True or JsonTokenType.False ? json.Token == JsonTokenType.True : null;
    }

    /// <summary>Translates an integer or a <c>decimal</c> as a JSON number with all of its digits.</summary>
    internal sealed class Digits<T> : OfValue<T>
        where T : struct, INumber<T>
    {
        private const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;

        public override void ToName(ref MessagePackReader pack, JsonTarget json) => json.AppendQuoted(ValueOf(ref pack));

        protected override void Format(T value, JsonTarget json) => json.AppendPlain(value);

        protected override T? Parse(in JsonSource json) =>
            json.MayBeNumber && T.TryParse(json.Text(), Style, CultureInfo.InvariantCulture, out var value) ? value : null;
    }

    /// <summary>Translates a <c>float</c> or a <c>double</c>, with strings for NaN and the infinities, which JSON numbers lack.</summary>
    internal sealed class Real<T> : OfValue<T>
        where T : struct, IFloatingPointIeee754<T>
    {
        protected override void Format(T value, JsonTarget json)
        {
            if (T.IsFinite(value))
                json.AppendPlain(value);
            else
                json.AppendQuoted(value);
        }

        protected override T? Parse(in JsonSource json)
        {
            if (!json.IsString && !json.MayBeNumber)
                return null;
            bool isParsed = T.TryParse(json.Text(), NumberStyles.Float, CultureInfo.InvariantCulture, out var value);
            // A finite value must be a JSON number, while NaN and the infinities must be strings. This refuses "1.5" in quotes, and also
            // the number 1e999, which .NET parses as infinity.
            return isParsed && T.IsFinite(value) != json.IsString ? value : null;
        }
    }

    /// <summary>Translates a <c>char</c> as a string, or as a number if it is half of a surrogate pair, which UTF-8 can't encode.</summary>
    internal sealed class Character : OfValue<char>
    {
        protected override void Format(char value, JsonTarget json)
        {
            if (char.IsSurrogate(value))
                json.AppendPlain((int)value);
            else
                json.AppendString(Encoding.UTF8.GetBytes([value]));
        }

        protected override char? Parse(in JsonSource json)
        {
            if (json.IsString)
                return Encoding.UTF8.GetString(json.Text()) is [var only] ? only : null;
            bool isCode = ushort.TryParse(json.MayBeNumber ? json.Text() : [], CultureInfo.InvariantCulture, out ushort code);
            return isCode && char.IsSurrogate((char)code) ? (char)code : null;
        }
    }

    /// <summary>Translates an enum value as its name, or as a number if it has none, such as a combination of flags.</summary>
    internal sealed class Enumeration<T> : OfValue<T>
        where T : struct, Enum
    {
        private readonly Dictionary<T, byte[]> _names = [];
        private readonly Dictionary<string, T> _values = new(StringComparer.Ordinal);

        // If a value has two names, ToString doesn't promise which it returns. The JSON must be deterministic, so the first declared name
        // wins. Metadata tokens give the order of declaration.
        public Enumeration()
        {
            foreach (var field in typeof(T).GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(field => field.MetadataToken))
            {
                var value = (T)field.GetValue(null)!;
                _names.TryAdd(value, Encoding.UTF8.GetBytes(field.Name));
                _values.Add(field.Name, value);
            }
        }

        public override void ToName(ref MessagePackReader pack, JsonTarget json)
        {
            var value = ValueOf(ref pack);
            json.AppendString(_names.GetValueOrDefault(value) ?? DigitsOf(value));
        }

        protected override void Format(T value, JsonTarget json)
        {
            if (_names.TryGetValue(value, out byte[]? name))
                json.AppendString(name);
            else
                json.Append(DigitsOf(value));
        }

        protected override T? Parse(in JsonSource json)
        {
            if (!json.IsString && !json.MayBeNumber)
                return null;
            string text = Encoding.UTF8.GetString(json.Text());
            if (_values.TryGetValue(text, out var named))
                return named;
            // Enum.TryParse also accepts lists of names, such as "Read, Write", so it gets only text that begins like a number.
            bool isNumber = json.MayBeNumber && text is ['-' or (>= '0' and <= '9'), ..];
            return isNumber && Enum.TryParse(text, out T value) ? value : null;
        }

        // An enum's own formatting would use the minus sign of the current culture. A decimal can hold every underlying integer type.
        private static byte[] DigitsOf(T value) =>
            Encoding.UTF8.GetBytes(Convert.ToDecimal(value, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture));
    }

    internal sealed class Time : OfValue<TimeSpan>
    {
        protected override void Format(TimeSpan value, JsonTarget json) => json.AppendQuoted(value, "c");

        protected override TimeSpan? Parse(in JsonSource json)
        {
            // .NET would parse a bare number such as "5" as five days, so a colon is required.
            string text = json.IsString ? Encoding.UTF8.GetString(json.Text()) : "";
            bool isParsed = TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out var value);
            return isParsed && text.Contains(':', StringComparison.Ordinal) ? value : null;
        }
    }

    internal sealed class Identifier : OfValue<Guid>
    {
        protected override void Format(Guid value, JsonTarget json) => json.AppendQuoted(value, "D");

        protected override Guid? Parse(in JsonSource json) => json.IsString && Guid.TryParse(json.Text(), out var value) ? value : null;
    }

    /// <summary>Translates a string. Both formats use UTF-8, so no <c>string</c> is created.</summary>
    /// <remarks>The MessagePack is one contiguous array, so <c>FirstSpan</c> is the whole value.</remarks>
    internal sealed class Text() : Translator(typeof(string))
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json) =>
            json.AppendString(pack.ReadStringSequence().GetValueOrDefault().FirstSpan);

        protected override void Read(ref JsonSource json, ref PackTarget pack) =>
            pack.Writer.WriteString(json.IsString ? json.Text() : throw json.WrongTokenError(Type));
    }

    /// <summary>Translates any collection of bytes, which is binary in MessagePack and a base64 string in JSON.</summary>
    /// <remarks>As in <see cref="Text"/>, <c>FirstSpan</c> is the whole value.</remarks>
    internal sealed class Bytes(Type type) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json) =>
            json.AppendBase64(pack.ReadBytes().GetValueOrDefault().FirstSpan);

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.String, Type);
            var text = json.Text();
            byte[] bytes = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
            var status = Base64.DecodeFromUtf8(text, bytes, out _, out int length);
            if (status != OperationStatus.Done)
                throw json.WrongTokenError(Type);
            pack.Writer.Write(bytes.AsSpan(0, length));
        }
    }

    /// <summary>Translates a <c>T?</c>. The base class handles null, and any other value is translated as a plain <c>T</c>.</summary>
    internal sealed class Nullable(Type type, Translator inner) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json) => inner.ToJson(ref pack, json);

        protected override void Read(ref JsonSource json, ref PackTarget pack) => inner.FromJson(ref json, ref pack);
    }
}
