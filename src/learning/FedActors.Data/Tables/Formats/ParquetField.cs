using Apache.Arrow.Ipc;
using ParquetSharp;
using DurationType = Apache.Arrow.Types.DurationType;
using IArrowType = Apache.Arrow.Types.IArrowType;
using TimestampType = Apache.Arrow.Types.TimestampType;

namespace FedActors.Data.Tables.Formats;

/// <summary>A table column in a Parquet file.</summary>
/// <param name="Leaf">The column's index among the file's leaf columns.</param>
/// <param name="Open">Opens the column in a row group; null for lists, maps and other values that a cell cannot hold.</param>
/// <param name="IsIndex">Whether pandas stored the column as the row index.</param>
internal sealed record ParquetField(string Name, int Leaf, Func<ColumnReader, ParquetColumn>? Open, bool IsIndex)
{
    /// <summary>The zone that Arrow states for timestamps, such as Europe/London or +08:00; otherwise null.</summary>
    public string? Zone { get; private init; }

    /// <summary>
    /// Lists the file's columns. A struct member uses its field name, or its full path if the field name is not unique.
    /// </summary>
    public static IReadOnlyList<ParquetField> AllOf(FileMetaData file)
    {
        IReadOnlyDictionary<string, string> notes = file.KeyValueMetadata;
        HashSet<string> index = IndexOf(notes);
        Dictionary<string, IArrowType> types = ReadArrowTypes(notes);
        var fields = new List<(ParquetField Field, string Path)>();
        for (int leaf = 0; leaf < file.NumColumns; leaf++)
        {
            ColumnDescriptor column = file.Schema.Column(leaf);
            using ParquetSharp.Schema.ColumnPath steps = column.Path;
            string[] parts = steps.ToDotVector();
            string path = string.Join('.', parts);
            if (column.MaxRepetitionLevel == 0)
            {
                // The units of a duration are seconds, milliseconds, microseconds and nanoseconds, numbered from 0.
                IArrowType? type = types.GetValueOrDefault(path);
                double? ticks = type is DurationType span ? TimeSpan.TicksPerSecond / Math.Pow(1000, (int)span.Unit) : null;
                var field = new ParquetField(parts[^1], leaf, ParquetTypes.Find(column, ticks), index.Contains(path))
                {
                    Zone = type is TimestampType { Timezone: [_, ..] zone } ? zone : null,
                };
                fields.Add((field, path));
            }
            else if (!fields.Exists(known => known.Path == parts[0]))
            {
                fields.Add((new ParquetField(parts[0], leaf, null, IsIndex: false), parts[0]));
            }
        }

        ILookup<string, string> paths = fields.ToLookup(known => known.Field.Name, known => known.Path, StringComparer.Ordinal);
        return [.. fields.Select(known => paths[known.Field.Name].Count() > 1 ? known.Field with { Name = known.Path } : known.Field)];
    }

    private static HashSet<string> IndexOf(IReadOnlyDictionary<string, string> notes)
    {
        try
        {
            // In the pandas metadata, a range index is described by a JSON object and has no stored column.
            using JsonDocument pandas = JsonDocument.Parse(notes.GetValueOrDefault("pandas", "{}"));
            return !pandas.RootElement.TryGetProperty("index_columns", out JsonElement columns) ? []
                : [.. columns.EnumerateArray().Where(name => name.ValueKind == JsonValueKind.String).Select(name => name.GetString()!)];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return [];
        }
    }

    /// <summary>Parquet has no durations and no zones, so Arrow records them in a schema of its own.</summary>
    private static Dictionary<string, IArrowType> ReadArrowTypes(IReadOnlyDictionary<string, string> notes)
    {
        var types = new Dictionary<string, IArrowType>(StringComparer.Ordinal);
        if (!notes.TryGetValue("ARROW:schema", out string? encoded))
        {
            return types;
        }

        try
        {
            using var reader = new ArrowStreamReader(Convert.FromBase64String(encoded));
            foreach (Apache.Arrow.Field field in reader.Schema?.FieldsList ?? [])
            {
                types[field.Name] = field.DataType;
            }
        }
        catch (Exception error) when (error is FormatException or InvalidDataException or ArgumentException or NotSupportedException)
        {
            // Arrow's schema may use a type that the library does not support yet. The columns can still be read without that
            // schema.
        }

        return types;
    }
}
