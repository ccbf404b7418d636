using System.Text.Json.Serialization.Metadata;

namespace FedActors.Sites.Records;

/// <summary>Append-only files with one JSON value per line, which other processes may read while they grow.</summary>
internal static class JsonLines
{
    /// <summary>Opens a file at its end, without a buffer. A line that a crash has cut off is ended, so that it spoils no other.</summary>
    /// <param name="buffered">What the file's <see cref="LogBuffer"/> holds. The part that the file lacks is appended first.</param>
    public static FileStream OpenForAppend(string path, (long Position, byte[] Bytes)? buffered = null)
    {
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

    /// <summary>The values in order, with null for each line that cannot be read; none if there is no file.</summary>
    /// <param name="lastBytes">Only the lines that begin within so many bytes of the end.</param>
    /// <param name="buffered">What the file's <see cref="LogBuffer"/> held just before. The part that the file lacks follows it.</param>
    public static IEnumerable<T?> Read<T>(
        string path, JsonTypeInfo<T> type, long lastBytes = long.MaxValue, (long Position, byte[] Bytes)? buffered = null)
        where T : class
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

        while (lines.ReadLine() is { } line)
        {
            yield return Parse(line, type);
        }

        string rest = buffered is { } held ? Encoding.UTF8.GetString(LogBuffer.Missing(held, file.Position)) : "";
        foreach (string line in rest.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            yield return Parse(line, type);
        }
    }

    private static T? Parse<T>(string line, JsonTypeInfo<T> type)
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
