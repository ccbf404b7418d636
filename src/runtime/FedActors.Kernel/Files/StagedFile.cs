namespace FedActors.Core.Files;

/// <summary>The next content of a file, under a temporary name. Disposal deletes it, unless it has been renamed.</summary>
internal sealed class StagedFile(string path, string temporary, UnixFileMode? mode, IDisk disk) : IDisposable
{
    private bool _isRenamed;

    public string Path => path;

    public string Temporary => temporary;

    /// <summary>Unbuffered.</summary>
    public Stream Content { get; } = disk.Create(temporary, mode);

    /// <summary>Ends the writing. After a failed flush, the content is unknown and must not be renamed.</summary>
    public void Close(bool isDurable = true)
    {
        if (isDurable)
        {
            disk.Flush(Content);
        }

        Content.Dispose();
    }

    public void Rename()
    {
        disk.Rename(temporary, path);
        _isRenamed = true;
    }

    public void Dispose()
    {
        Content.Dispose();
        if (!_isRenamed)
        {
            DurableFile.Discard(temporary);
        }
    }
}
