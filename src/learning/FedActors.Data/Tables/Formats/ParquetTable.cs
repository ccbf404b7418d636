using ParquetSharp;

namespace FedActors.Data.Tables.Formats;

/// <summary>The columns of one Parquet file, or of several parts that have the same columns in any order.</summary>
internal sealed class ParquetTable
{
    /// <exception cref="MalformedInputException">
    /// A part file is damaged, or its columns differ from those of the first part file.
    /// </exception>
    public ParquetTable(string source, IReadOnlyList<ParquetPart> parts)
    {
        Parts = parts;
        IReadOnlyList<ParquetField> first = FieldsOf(source, parts[0]);
        Names = NamesOf(parts[0], first);
        Index = first.Where(field => field.IsIndex).Select(field => field.Name).ToHashSet(StringComparer.Ordinal);
        Zones = [.. first.Select(field => field.Zone)];
        Unread = [.. first.Where(field => field.Open is null).Select(field => field.Name)];
        foreach (ParquetPart part in parts.Skip(1))
        {
            // Ignore generated index columns when comparing parts: pandas stores an unnamed index only in the part files whose
            // rows are not numbered consecutively.
            string[] names = NamesOf(part, FieldsOf(source, part));
            string[] lacks = [.. Names.Except(names).Where(name => !GeneratedIndex.IsName(name))];
            string[] adds = [.. names.Except(Names).Where(name => !GeneratedIndex.IsName(name))];
            if (lacks.Length + adds.Length > 0)
            {
                string?[] differences = [lacks.Length > 0 ? $"lacks {Quote.List(lacks)}" : null, adds.Length > 0 ? $"adds {Quote.List(adds)}" : null];
                throw new MalformedInputException(source,
                    $"the part {part.Name} has different columns from {parts[0].Name}: it "
                    + $"{string.Join(" and ", differences.OfType<string>())}. Write all parts with the same columns, or move "
                    + "this part elsewhere.");
            }
        }
    }

    public IReadOnlyList<ParquetPart> Parts { get; }

    /// <summary>The columns of the first part, followed by its partition keys.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Each <see cref="ParquetField.Zone"/> of the first part.</summary>
    public IReadOnlyList<string?> Zones { get; }

    /// <summary>The columns that pandas stored as the row index.</summary>
    public IReadOnlySet<string> Index { get; }

    /// <summary>
    /// The columns whose values cannot be represented as a single cell, such as lists. Their cells are read as empty.
    /// </summary>
    public IReadOnlyList<string> Unread { get; }

    private static string[] NamesOf(ParquetPart part, IReadOnlyList<ParquetField> fields)
    {
        string[] own = [.. fields.Select(field => field.Name)];
        return [.. own, .. part.Partition.Keys.Except(own)];
    }

    private static IReadOnlyList<ParquetField> FieldsOf(string source, ParquetPart part) => part.Guard(source, () =>
    {
        using ParquetFileReader file = part.Open();
        return ParquetField.AllOf(file.FileMetaData);
    });
}
