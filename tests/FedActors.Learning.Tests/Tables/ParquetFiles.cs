using ParquetSharp;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Writes Parquet files with Apache Arrow's C++ writer, which pyarrow and R use too.</summary>
internal static class ParquetFiles
{
    public static (Column Column, Action<ColumnWriter> Write) Of<T>(string name, IEnumerable<T> values, LogicalType? type = null) =>
        (new Column<T>(name, type), column =>
        {
            using LogicalColumnWriter<T> writer = column.LogicalWriter<T>();
            writer.WriteBatch(values.ToArray());
        });

    /// <param name="groups">The number of times that the rows are written, each time as a row group.</param>
    public static string Write(
        string path, (Column Column, Action<ColumnWriter> Write)[] columns, bool hasVersion2Pages = false, int groups = 1, Dictionary<string, string>? notes = null)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var builder = new WriterPropertiesBuilder();
        builder.DataPagesize(256).WriteBatchSize(16).EnablePageChecksum();
        using WriterProperties properties = hasVersion2Pages
            ? builder.DataPageVersion(ParquetDataPageVersion.V2).Compression(Compression.Zstd).DisableDictionary().Build()
            : builder.Compression(Compression.Snappy).Build();
        using var file = new ParquetFileWriter(path, [.. columns.Select(column => column.Column)], properties, notes);
        for (int i = 0; i < groups; i++)
        {
            using RowGroupWriter group = file.AppendRowGroup();
            foreach ((_, Action<ColumnWriter> write) in columns)
            {
                using ColumnWriter column = group.NextColumn();
                write(column);
            }
        }

        file.Close();
        return path;
    }
}
