using ParquetSharp;

namespace FedActors.Data.Tables.Formats;

/// <summary>One Parquet file of a table.</summary>
/// <param name="Name">The file's path within the table's folder; empty if the table is a single file.</param>
/// <param name="Partition">The column values that <c>key=value</c> folder names assign to all of the file's rows.</param>
internal sealed record ParquetPart(string Name, Func<Stream> OpenBytes, IReadOnlyDictionary<string, string> Partition)
{
    public ParquetFileReader Open()
    {
        using var properties = ReaderProperties.GetDefaultReaderProperties();
        properties.EnablePageChecksumVerification();
        properties.EnableBufferedStream();
        Stream bytes = OpenBytes();
        try
        {
            return new ParquetFileReader(bytes, properties, leaveOpen: false);
        }
        catch
        {
            bytes.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Runs a read operation on this file, and converts the Parquet library's exceptions to user-facing errors.
    /// </summary>
    public T Guard<T>(string source, Func<T> read)
    {
        string file = Name.Length == 0 ? "the file" : $"the part {Name}";
        try
        {
            return read();
        }
        catch (Exception error) when (error is ParquetException or InvalidDataException or ArgumentException)
        {
            // The library prefixes its message with the name of a C++ class.
            string detail = error.Message.Split("(message: '", 2) is [_, var inner] ? inner.TrimEnd('\'', ')') : error.Message;
            throw new MalformedInputException(source, $"{file} is damaged, incomplete or encrypted. Copy or export it again. {detail}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(source, $"{file} cannot be read: {error.Message}");
        }
        catch (DllNotFoundException)
        {
            throw new MalformedInputException(source,
                $"the Parquet library cannot be loaded on this system ({RuntimeInformation.RuntimeIdentifier}). Save the table "
                + "as CSV.");
        }
    }
}
