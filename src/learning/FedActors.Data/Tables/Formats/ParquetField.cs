using Apache.Arrow.Ipc;
using ParquetSharp;
using DurationType = Apache.Arrow.Types.DurationType;

namespace FedActors.Data.Tables.Formats;

/// <summary>A table column in a Parquet file.</summary>
/// <param name="Leaf">The column's index among the file's leaf columns.</param>
/// <param name="Open">Opens the column in a row group; null for lists, maps and other values that a cell cannot hold.</param>
/// <param name="IsIndex">Whether pandas stored the column as the row index.</param>
internal sealed record ParquetField(string Name, int Leaf, Func<ColumnReader, ParquetColumn>? Open, bool IsIndex)
{
    /// <summary>
    /// Lists the file's columns. A struct member uses its field name, or its full path if the field name is not unique.
    /// </summary>
    public static IReadOnlyList<ParquetField> AllOf(FileMetaData file)
    {
        IReadOnlyDictionary<string, string> notes = file.KeyValueMetadata;
        HashSet<string> index = IndexOf(notes);
        Dictionary<string, double> durations = DurationsOf(notes);
        var fields = new List<(ParquetField Field, string Path)>();
        for (int leaf = 0; leaf < file.NumColumns; leaf++)
        {
            ColumnDescriptor column = file.Schema.Column(leaf);
            using ParquetSharp.Schema.ColumnPath steps = column.Path;
            string[] parts = steps.ToDotVector();
            string path = string.Join('.', parts);
            if (column.MaxRepetitionLevel == 0)
            {
                double? ticks = durations.TryGetValue(path, out double unit) ? unit : null;
                fields.Add((new ParquetField(parts[^1], leaf, ParquetTypes.Find(column, ticks), index.Contains(path)), path));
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

    /// <summary>
    /// Finds the duration columns and their units. Parquet has no duration type, so Arrow stores durations as plain integers
    /// and records the unit in the Arrow schema.
    /// </summary>
    private static Dictionary<string, double> DurationsOf(IReadOnlyDictionary<string, string> notes)
    {
        var ticks = new Dictionary<string, double>(StringComparer.Ordinal);
        if (!notes.TryGetValue("ARROW:schema", out string? encoded))
        {
            return ticks;
        }

        try
        {
            using var reader = new ArrowStreamReader(Convert.FromBase64String(encoded));
            foreach (Apache.Arrow.Field field in reader.Schema?.FieldsList ?? [])
            {
                if (field.DataType is DurationType duration)
                {
                    // The units are seconds, milliseconds, microseconds and nanoseconds, numbered from 0.
                    ticks[field.Name] = TimeSpan.TicksPerSecond / Math.Pow(1000, (int)duration.Unit);
                }
            }
        }
        catch (Exception error) when (error is FormatException or InvalidDataException or ArgumentException or NotSupportedException)
        {
            // Arrow's schema may use a type that the library does not support yet. The columns can still be read without that
            // schema.
        }

        return ticks;
    }
}
