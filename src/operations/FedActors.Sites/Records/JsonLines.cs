using System.Text.Json.Serialization.Metadata;

namespace FedActors.Sites.Records;

/// <summary>Append-only JSON Lines files that other processes can read while they are being written.</summary>
internal static class JsonLines
{
    /// <summary>
    /// Opens a file for unbuffered appending. A line truncated by a crash is terminated so that it does not corrupt the next
    /// line. The directory entry of a new file is flushed, because flushing the file does not cover it.
    /// </summary>
    /// <param name="buffered">
    /// The content of the file's <see cref="LogBuffer"/>. Any part that is missing from the file is appended first.
    /// </param>
    public static FileStream OpenForAppend(string path, (long Position, byte[] Bytes)? buffered = null, IDisk? disk = null)
    {
        if (new FileInfo(path) is { Exists: false } or { Length: 0 })
        {
            new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            (disk ?? LocalDisk.Instance).FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }

        var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        if (buffered is { } rest)
        {
            file.Position = file.Length;
            file.Write(LogBuffer.Missing(rest, file.Length));
        }

        file.Position = Math.Max(0, file.Length - 1);
        if (file.ReadByte() is not (-1 or '\n'))
        {
            file.WriteByte((byte)'\n');
        }

        return file;
    }

    /// <summary>Returns the values in order, with null for each unreadable line. A missing file has no values.</summary>
    /// <param name="lastBytes">Restricts the result to lines that start within this many bytes of the end.</param>
    /// <param name="buffered">
    /// A snapshot of the file's <see cref="LogBuffer"/>, taken just before this call. Any part that is missing from the file is
    /// returned last.
    /// </param>
    public static IEnumerable<T?> Read<T>(
        string path, JsonTypeInfo<T> type, long lastBytes = long.MaxValue, (long Position, byte[] Bytes)? buffered = null)
        where T : class => Lines(path, lastBytes, buffered).Select(line => Parse(line, type));

    /// <summary>Returns the lines that <see cref="Read"/> parses.</summary>
    public static IEnumerable<string> Lines(
        string path, long lastBytes = long.MaxValue, (long Position, byte[] Bytes)? buffered = null)
    {
        if (!File.Exists(path))
        {
            yield break;
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var lines = new StreamReader(file);
        if (file.Length > lastBytes)
        {
            file.Position = file.Length - lastBytes - 1;
            lines.ReadLine();
        }

        string begun = "";
        while (lines.ReadLine() is { } line)
        {
            // A process that died while it emptied the buffer has left the rest of the last line there.
            if (buffered is { } cut && lines.EndOfStream && LogBuffer.Missing(cut, file.Position).Length is > 0 and var missing
                && missing < cut.Bytes.Length && cut.Bytes[^(missing + 1)] != '\n')
            {
                begun = line;
                break;
            }

            yield return line;
        }

        string rest = buffered is { } held ? Encoding.UTF8.GetString(LogBuffer.Missing(held, file.Position)) : "";
        foreach (string line in (begun + rest).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            yield return line;
        }
    }

    /// <summary>Durably appends values, and creates the file's directory if necessary.</summary>
    public static void Append<T>(string path, JsonTypeInfo<T> type, params IEnumerable<T> values) =>
        Append(LocalDisk.Instance, path, type, values);

    /// <summary>Does the same on a given disk.</summary>
    public static void Append<T>(IDisk disk, string path, JsonTypeInfo<T> type, params IEnumerable<T> values)
    {
        DurableFile.CreateDirectory(Path.GetDirectoryName(path)!, disk);
        using FileStream file = OpenForAppend(path, disk: disk);
        file.Write([.. values.SelectMany(value => JsonSerializer.SerializeToUtf8Bytes(value, type).Append((byte)'\n'))]);
        disk.Flush(file);
    }

    public static T? Parse<T>(string line, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(line, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
