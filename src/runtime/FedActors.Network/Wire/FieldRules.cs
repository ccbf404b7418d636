using System.ComponentModel;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Wire;

/// <summary>
/// Maps a record's properties to JSON fields. A field is required unless its property is nullable or has a
/// <see cref="DefaultValueAttribute"/>; default values are omitted. Ranges and lengths come from the property's attributes (see
/// <see cref="FieldBounds"/>).
/// </summary>
internal static class FieldRules
{
    // The half-precision setting as the first release encoded it. Nodes running that release still expect this encoding.
    private static UpdateCompression Half { get; } = UpdateCompression.None with { Values = ValueCode.Float16 };

    public static void Apply(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        foreach (JsonPropertyInfo field in type.Properties.ToArray())
        {
            if (field.Set is not null || field.AssociatedParameter is not null)
            {
                Bind(field);
            }
            else if (field.Order == 0)
            {
                // Computed properties are not serialised unless they have an explicit order.
                type.Properties.Remove(field);
            }
        }

        if (Kinds.Of(type.Type) is { Name: var kind })
        {
            JsonPropertyInfo first = type.CreateJsonPropertyInfo(typeof(string), "type");
            first.Get = _ => kind;
            // In a record with no other fields, the serializer detects a duplicate "type" field only if that property has a
            // setter.
            first.Set = type.Properties.Count == 0 ? (_, _) => { } : null;
            type.Properties.Insert(0, first);
        }

        switch (type.Type.Name)
        {
            case nameof(LocalTraining): SayPrecision(type); break;
            case nameof(ExamplePrivacy):
                // Write both fields or neither, so that nodes running the first release still accept the message.
                Named(type, "restartEpochs").ShouldSerialize = (owner, _) => ((ExamplePrivacy)owner).Mechanism != ExampleMechanism.Sgd;
                break;
            case nameof(UpdateCompression):
                // Rename the fields only on the wire, because nodes store this record on disk under its property names.
                Named(type, "topShare").Name = "topK";
                Named(type, "blockSize").Name = "block";
                type.OnDeserialized = read => Refuse(((UpdateCompression)read).Flaw());
                break;
            case nameof(ShortReceipt): type.OnDeserialized = read => Refuse(((ShortReceipt)read).Validate()); break;
        }
    }

    private static void Bind(JsonPropertyInfo field)
    {
        DefaultValueAttribute? absent = (field.AttributeProvider as MemberInfo)?.GetCustomAttribute<DefaultValueAttribute>();
        bool isOptional = absent is not null || Nullable.GetUnderlyingType(field.PropertyType) is not null || (!field.PropertyType.IsValueType && field.IsGetNullable);
        field.Name = field.Name.Replace("Milliseconds", "Ms", StringComparison.Ordinal);
        field.IsRequired = !isOptional;
        field.IsSetNullable |= isOptional && !field.PropertyType.IsValueType;
        field.CustomConverter = FieldConverters.Of(field.PropertyType, new FieldBounds(field, isOptional, absent?.Value));
        if (absent is not null)
        {
            field.ShouldSerialize = (_, value) => value is byte[] bytes ? bytes.Length > 0 : !Equals(value, absent.Value);
        }
    }

    /// <summary>
    /// Half precision is written in a separate "precision" field. The "compression" field covers all other encodings.
    /// </summary>
    private static void SayPrecision(JsonTypeInfo type)
    {
        JsonPropertyInfo compression = Named(type, "compression"), precision = type.CreateJsonPropertyInfo(typeof(ValueCode), "precision");
        (compression.IsRequired, compression.IsSetNullable) = (false, true);
        compression.ShouldSerialize = (_, value) => !Equals(value, UpdateCompression.None) && !Equals(value, Half);
        precision.IsRequired = true;
        precision.CustomConverter = FieldConverters.Of(typeof(ValueCode), new FieldBounds("precision", ["float32", "float16"]));
        precision.Get = training => ((LocalTraining)training).Compression == Half ? ValueCode.Float16 : ValueCode.Float32;
        precision.Set = (training, value) =>
        {
            if (((LocalTraining)training).Compression is null)
            {
                SetCompression((LocalTraining)training, value is ValueCode.Float16 ? Half : UpdateCompression.None);
            }
        };
        type.Properties.Insert(type.Properties.IndexOf(Named(type, "clipNorm")), precision);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Compression")]
    private static extern void SetCompression(LocalTraining training, UpdateCompression value);

    private static JsonPropertyInfo Named(JsonTypeInfo type, string name) => type.Properties.Single(field => field.Name == name);

    private static void Refuse(string? flaw)
    {
        if (flaw is not null)
        {
            throw new JsonException(flaw);
        }
    }
}
