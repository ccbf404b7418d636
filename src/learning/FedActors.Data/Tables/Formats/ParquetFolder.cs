using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Formats;

/// <summary>Finds the part files of a Parquet table that Spark, pyarrow, DuckDB or R's arrow package wrote to a folder.</summary>
internal static partial class ParquetFolder
{
    private const string NullPartition = "__HIVE_DEFAULT_PARTITION__";
    private const int DigitsMax = 24;

    /// <summary>Whether a path is a folder with at least one Parquet file.</summary>
    public static bool Is(string path)
    {
        try
        {
            return Directory.Exists(path) && FilesOf(path).Any(file => IsPart(Path.Combine(path, file)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Lists the parts in natural order (part-2 before part-10), and the other files, which are skipped.</summary>
    /// <exception cref="MalformedInputException">
    /// The folder has no part files, or the table cannot be read correctly from the part files alone.
    /// </exception>
    public static (IReadOnlyList<ParquetPart> Parts, IReadOnlyList<string> Others) List(string folder, TableOptions options)
    {
        if (ManagedBy(folder) is { } format)
        {
            throw new MalformedInputException(folder,
                $"the folder is a table in {format} format, so its files may still contain rows that were deleted from the "
                + "table. Export the table as plain Parquet.");
        }

        ILookup<bool, string> files = FilesOf(folder)
            .OrderBy(file => Digits().Replace(file, number => number.Value.PadLeft(DigitsMax, '0')), StringComparer.Ordinal)
            .ThenBy(file => file, StringComparer.Ordinal)
            .ToLookup(file => IsPart(Path.Combine(folder, file)));
        if (!files[true].Any())
        {
            string found = files[false].Any() ? $"; it contains {Quote.List(files[false])}" : "";
            throw new MalformedInputException(folder, $"the folder contains no Parquet files{found}. Specify a single table "
                + "file, or a folder of Parquet files.");
        }

        ParquetPart PartOf(string file) => new(file, () => TableBytes.OpenFile(Path.Combine(folder, file), options), PartitionOf(file));
        return ([.. files[true].Select(PartOf)], [.. files[false]]);
    }

    private static string? ManagedBy(string folder) =>
        Directory.Exists(Path.Combine(folder, "_delta_log")) ? "Delta Lake"
        : Directory.Exists(Path.Combine(folder, ".hoodie")) ? "Apache Hudi"
        : Path.Combine(folder, "metadata") is var metadata && Directory.Exists(metadata) && Directory.EnumerateFiles(metadata, "*.metadata.json").Any()
            ? "Apache Iceberg" : null;

    /// <summary>
    /// Lists relative paths with forward slashes, excluding markers such as _SUCCESS, _metadata, _temporary and .crc files.
    /// </summary>
    private static IEnumerable<string> FilesOf(string folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(folder, file).Replace(Path.DirectorySeparatorChar, '/'))
        .Where(file => !file.Split('/').Any(name => name[0] == '.' || (name[0] == '_' && !name.Contains('=', StringComparison.Ordinal))));

    /// <summary>
    /// Hive writes part files without an extension. A damaged file with a Parquet extension still counts as a part, so that the
    /// damage is reported.
    /// </summary>
    private static bool IsPart(string path)
    {
        if (path.EndsWith(".parquet", StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        using FileStream file = File.OpenRead(path);
        Span<byte> mark = stackalloc byte[4];
        return file.ReadAtLeast(mark, mark.Length, throwOnEndOfStream: false) == mark.Length && mark.SequenceEqual("PAR1"u8);
    }

    private static OrderedDictionary<string, string> PartitionOf(string file)
    {
        var values = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (string folder in file.Split('/')[..^1])
        {
            if (folder.Split('=', 2) is [{ Length: > 0 } key, var value])
            {
                values[Uri.UnescapeDataString(key)] = value == NullPartition ? "" : Uri.UnescapeDataString(value).Trim();
            }
        }

        return values;
    }

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
