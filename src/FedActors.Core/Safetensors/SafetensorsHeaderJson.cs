namespace FedActors.Core.Safetensors;

/// <summary>
/// A strict parser for the header's JSON, which must be an object of tensors, each with exactly the keys dtype, shape and
/// data_offsets.
/// </summary>
internal static class SafetensorsHeaderJson
{
    public const string MetadataKey = "__metadata__";

    // The format has only three levels of nesting: header, tensor and shape.
    private const int DepthMax = 3;

    /// <summary>Reads all entries in document order. Memory use is proportional to the size of the JSON.</summary>
    public static void Read(ReadOnlySpan<byte> json, out List<SafetensorsEntry> entries, out SortedDictionary<string, string> metadata)
    {
        entries = [];
        metadata = new SortedDictionary<string, string>(StringComparer.Ordinal);
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = DepthMax });
            using JsonDocument header = JsonDocument.ParseValue(ref reader);

            // Only white space may follow the JSON object.
            RequireForm(!reader.Read(), $"unexpected data follows the JSON object.");
            ReadAll(header.RootElement, entries, metadata);
        }
        catch (JsonException exception)
        {
            RequireForm(false, $"the text is not JSON, or is nested too deeply: {exception.Message}");
        }
        catch (InvalidOperationException)
        {
            // The JSON reader throws this exception if an escape sequence encodes an unpaired surrogate.
            RequireForm(false, $"a string is not valid Unicode.");
        }
    }

    private static void RequireForm(bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless found)
    {
        if (!holds)
        {
            throw new SafetensorsException(SafetensorsFault.InvalidHeaderDeserialization, $"in the header, {found.ToString()}");
        }
    }

    private static void ReadAll(JsonElement header, List<SafetensorsEntry> entries, SortedDictionary<string, string> metadata)
    {
        RequireForm(header.ValueKind == JsonValueKind.Object, $"found {header.ValueKind}; expected an object of tensors.");
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (JsonProperty tensor in header.EnumerateObject())
        {
            string name = tensor.Name;
            SafetensorsFault.DuplicateName.Require(names.Add(name), $"in the header, tensor '{name}' appears twice.");
            if (name == MetadataKey)
            {
                ReadMetadata(tensor.Value, metadata);
            }
            else
            {
                entries.Add(ReadEntry(name, tensor.Value));
            }
        }
    }

    private static void ReadMetadata(JsonElement notes, SortedDictionary<string, string> metadata)
    {
        RequireForm(
            notes.ValueKind == JsonValueKind.Object && notes.EnumerateObject().All(note => note.Value.ValueKind == JsonValueKind.String),
            $"{MetadataKey} must be an object with string values.");
        foreach (JsonProperty note in notes.EnumerateObject())
        {
            SafetensorsFault.DuplicateName.Require(metadata.TryAdd(note.Name, note.Value.GetString()!), $"in the header, metadata '{note.Name}' appears twice.");
        }
    }

    private static SafetensorsEntry ReadEntry(string name, JsonElement tensor)
    {
        if (tensor.ValueKind != JsonValueKind.Object || tensor.GetPropertyCount() != 3
            || !tensor.TryGetProperty("dtype"u8, out JsonElement type) || type.ValueKind != JsonValueKind.String
            || !tensor.TryGetProperty("shape"u8, out JsonElement sizes) || Numbers(sizes) is not { } shape
            || !tensor.TryGetProperty("data_offsets"u8, out JsonElement places) || Numbers(places) is not [var begin, var end])
        {
            throw new SafetensorsException(
                SafetensorsFault.InvalidHeaderDeserialization,
                $"in the header, tensor '{name}' must have exactly the fields \"dtype\", \"shape\" and \"data_offsets\", each "
                + "once. The shape and the two offsets must be whole numbers from 0 to 2^64 - 1.");
        }

        SafetensorsDtype? dtype = SafetensorsDtypes.Find(type.GetString()!);
        RequireForm(dtype is not null, $"tensor '{name}' has the unknown type '{type.GetString()}'.");
        return new SafetensorsEntry(name, dtype!.Value, shape, begin, end);
    }

    private static ulong[]? Numbers(JsonElement array)
    {
        ulong[] numbers = new ulong[array.ValueKind == JsonValueKind.Array ? array.GetArrayLength() : 0];
        for (int i = 0; i < numbers.Length; i++)
        {
            if (array[i].ValueKind != JsonValueKind.Number || !array[i].TryGetUInt64(out numbers[i]))
            {
                return null;
            }
        }

        return array.ValueKind == JsonValueKind.Array ? numbers : null;
    }
}
