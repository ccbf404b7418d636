using Microsoft.Win32.SafeHandles;

namespace FedActors.Core.Robust;

/// <summary>
/// An anonymous temporary file for updates that do not fit into memory. The operating system deletes it even if the process
/// crashes. Each block of columns is stored contiguously for all updates, so a robust rule reads the file sequentially.
/// </summary>
internal sealed class StackFile : IDisposable
{
    private const int BlockLength = KeptUpdates.BlockLengthMax;

    private readonly FileStream _stream;
    private readonly int _dimension, _rowsMax;

    /// <param name="directory">A directory with enough space for the maximum number of updates in a round.</param>
    public StackFile(string directory, int dimension, int rowsMax)
    {
        (_dimension, _rowsMax) = (dimension, rowsMax);
        string path = Path.Combine(directory, $"round-{Path.GetRandomFileName()}.updates");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Delete, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        _stream = new FileStream(path, options);
        File.Delete(path);
    }

    /// <summary>Returns the storage for one update. It supports one writer and any number of readers.</summary>
    public Row this[int row] => new(this, row);

    public void Dispose() => _stream.Dispose();

    public sealed class Row(StackFile file, int row) : IUpdateSource
    {
        private readonly SafeFileHandle _handle = file._stream.SafeFileHandle;

        public int Length => file._dimension;

        public void Read(int offset, Span<float> destination)
        {
            for (int length; !destination.IsEmpty; offset += length, destination = destination[length..])
            {
                length = Math.Min(destination.Length, BlockLength - (offset % BlockLength));
                Span<byte> bytes = MemoryMarshal.AsBytes(destination[..length]);
                for (int done = 0; done < bytes.Length;)
                {
                    int read = RandomAccess.Read(_handle, bytes[done..], PositionOf(offset) + done);
                    done += read > 0 ? read : throw new IOException("The temporary file of the round's updates is truncated.");
                }
            }
        }

        public void Write(int offset, ReadOnlySpan<float> values) => RandomAccess.Write(_handle, MemoryMarshal.AsBytes(values), PositionOf(offset));

        private long PositionOf(int offset) =>
            sizeof(float) * (((((long)offset / BlockLength * file._rowsMax) + row) * BlockLength) + (offset % BlockLength));
    }
}
