namespace FedActors.Cli.Processes;

/// <summary>Appends to a log file, which the user may empty or delete to free space.</summary>
internal sealed class LogFile(string path) : IDisposable
{
    private FileStream? _file;

    public void Append(string text)
    {
        try
        {
            _file ??= new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read, bufferSize: 0);
            if (_file.CanSeek)
            {
                _file.Seek(0, SeekOrigin.End);
            }

            _file.Write(Encoding.UTF8.GetBytes(text));
        }
        catch
        {
            // A deleted file keeps its space for as long as it is open.
            Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }
}
